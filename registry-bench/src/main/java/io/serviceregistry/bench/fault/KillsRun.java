package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.Violation;
import io.serviceregistry.bench.report.Latency;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The {@code kills} scenario: repeatedly kills the leader of a cluster with default settings, and measures how long writes are unavailable.
 * It runs as many continuous writers as there are nodes.
 *
 * <p>The killed node is restarted only after every writer has had a write acknowledged, so that its startup does not take CPU time from the
 * measured election. All nodes are healthy before the next kill.
 */
public final class KillsRun {
    private static final long STEADY_NANOS = 1_000_000_000L;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final FaultPlan plan;
    private final Consumer<String> progress;
    private final SplittableRandom random;
    private final WatchedCluster cluster;
    private final List<SteadyWriter> writers = new ArrayList<>();
    private final Latency everyWriter = new Latency("write outage, each writer");
    private final Latency worstOfKill = new Latency("write outage, the worst writer of a kill");
    private final Latency untilLed = new Latency("from a kill until another node leads");

    private KillsRun(FaultPlan plan, WatchedCluster cluster, Consumer<String> progress) {
        this.plan = plan;
        this.cluster = cluster;
        this.progress = progress;
        this.random = new SplittableRandom(plan.seed());
    }

    /** Runs the scenario with the plan's number of kills, like {@link FaultRun#run}. Ignores the plan's other faults. */
    public static Report run(FaultPlan plan, Consumer<String> progress) {
        WatchedCluster cluster = new WatchedCluster(plan);
        return Stage.clearingUp(plan, cluster::close, () -> new KillsRun(plan, cluster, progress).report());
    }

    private Report report() {
        progress.accept("starting " + plan.nodes() + " nodes, with logs and data in " + plan.directory());
        cluster.start();
        List<Violation> violations = new ArrayList<>();
        try {
            for (int i = 1; i <= plan.nodes(); i++) {
                writers.add(new SteadyWriter("steady-" + i, cluster.addresses()));
            }
            for (int kill = 1; kill <= plan.kills() && violations.isEmpty(); kill++) {
                violations.addAll(kill(kill));
            }
        } finally {
            writers.forEach(SteadyWriter::close);
        }
        violations.addAll(cluster.digests().violations());
        return new Report(violations, List.of(), counts());
    }

    private List<Violation> kill(int number) {
        if (!awaitAcknowledged(System.nanoTime() + STEADY_NANOS)) {
            return List.of(new Violation("Availability", "writes are stalled before kill " + number));
        }
        LockSupport.parkNanos(random.nextLong(NANOS_PER_SECOND));
        if (!Waiting.until(() -> cluster.watch().leader().isPresent())) {
            return List.of(new Violation("Availability", "there is no leader before kill " + number));
        }
        String leader = cluster.watch().leader().orElseThrow();
        long term = cluster.watch().highestTerm();
        writers.forEach(SteadyWriter::beginToMeasure);
        cluster.process(leader).kill();
        long killedNanos = System.nanoTime();
        boolean served = Waiting.until(() ->
                cluster.watch().highestTerm() > term && cluster.watch().leader().isPresent());
        long ledNanos = System.nanoTime();
        served &= awaitAcknowledged(killedNanos);
        List<Long> outages = writers.stream().map(SteadyWriter::longestNanos).toList();
        long terms = cluster.watch().highestTerm() - term;
        cluster.restart(leader);
        if (!served) {
            return List.of(new Violation("Availability", "no write is acknowledged after kill " + number));
        }
        untilLed.took(ledNanos - killedNanos);
        outages.forEach(everyWriter::took);
        worstOfKill.took(Collections.max(outages));
        progress.accept("kill %d of %d: leader %s, new leader after %d ms, write outages %s ms, %d terms later"
                .formatted(
                        number,
                        plan.kills(),
                        leader,
                        (ledNanos - killedNanos) / 1_000_000,
                        outages.stream().map(nanos -> nanos / 1_000_000).toList(),
                        terms));
        cluster.awaitWhole("after kill " + number);
        return List.of();
    }

    /** Waits until every writer has had a write acknowledged that was sent after {@code sinceNanos}. Returns false on timeout. */
    private boolean awaitAcknowledged(long sinceNanos) {
        return Waiting.until(() -> writers.stream().allMatch(writer -> writer.lastAckedCallNanos() - sinceNanos > 0));
    }

    private Map<String, String> counts() {
        Map<String, String> counts = new LinkedHashMap<>();
        counts.put("kills of the leader", Long.toString(worstOfKill.figures().count()));
        for (Latency latency : List.of(everyWriter, worstOfKill, untilLed)) {
            counts.put(latency.figures().name(), latency.toString());
        }
        counts.put("terms with a leader", Integer.toString(cluster.watch().termsLed()));
        counts.put(
                "writes acknowledged",
                Long.toString(
                        writers.stream().mapToLong(SteadyWriter::acknowledged).sum()));
        counts.put(
                "writes failed after all retries",
                Long.toString(writers.stream().mapToLong(SteadyWriter::failures).sum()));
        counts.put("digests compared", Long.toString(cluster.digests().compared()));
        return counts;
    }
}
