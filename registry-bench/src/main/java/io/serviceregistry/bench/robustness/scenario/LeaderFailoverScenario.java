package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.cluster.Violation;
import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.bench.robustness.harness.MonitoredCluster;
import io.serviceregistry.bench.robustness.harness.RobustnessPlan;
import io.serviceregistry.bench.robustness.harness.RobustnessReport;
import io.serviceregistry.bench.robustness.harness.ScenarioHarness;
import io.serviceregistry.bench.robustness.workload.AckGapWriter;
import io.serviceregistry.testkit.Polling;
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
public final class LeaderFailoverScenario {
    private static final long STEADY_NANOS = 1_000_000_000L;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final RobustnessPlan plan;
    private final Consumer<String> progress;
    private final SplittableRandom random;
    private final MonitoredCluster cluster;
    private final List<AckGapWriter> writers = new ArrayList<>();
    private final LatencyHistogram everyWriter = new LatencyHistogram("write outage, each writer");
    private final LatencyHistogram worstPerKill = new LatencyHistogram("write outage, the worst writer of a kill");
    private final LatencyHistogram untilElected = new LatencyHistogram("from a kill until another node leads");

    private LeaderFailoverScenario(RobustnessPlan plan, MonitoredCluster cluster, Consumer<String> progress) {
        this.plan = plan;
        this.cluster = cluster;
        this.progress = progress;
        this.random = new SplittableRandom(plan.seed());
    }

    /** Runs the scenario with the plan's number of kills, like {@link FaultScheduleRunner#run}. Ignores the plan's other faults. */
    public static RobustnessReport run(RobustnessPlan plan, Consumer<String> progress) {
        MonitoredCluster cluster = new MonitoredCluster(plan);
        return ScenarioHarness.runWithCleanup(
                plan, cluster::close, () -> new LeaderFailoverScenario(plan, cluster, progress).report());
    }

    private RobustnessReport report() {
        progress.accept("starting " + plan.nodes() + " nodes, with logs and data in " + plan.directory());
        cluster.start();
        List<Violation> violations = new ArrayList<>();
        try {
            for (int i = 1; i <= plan.nodes(); i++) {
                writers.add(new AckGapWriter("steady-" + i, cluster.addresses()));
            }
            for (int kill = 1; kill <= plan.kills() && violations.isEmpty(); kill++) {
                violations.addAll(kill(kill));
            }
        } finally {
            writers.forEach(AckGapWriter::close);
        }
        violations.addAll(cluster.digests().violations());
        return new RobustnessReport(violations, List.of(), counts());
    }

    private List<Violation> kill(int number) {
        if (!awaitAcknowledged(System.nanoTime() + STEADY_NANOS)) {
            return List.of(new Violation("Availability", "writes are stalled before kill " + number));
        }
        LockSupport.parkNanos(random.nextLong(NANOS_PER_SECOND));
        if (!Polling.until(() -> cluster.poller().leader().isPresent())) {
            return List.of(new Violation("Availability", "there is no leader before kill " + number));
        }
        String leader = cluster.poller().leader().orElseThrow();
        long term = cluster.poller().highestTerm();
        writers.forEach(AckGapWriter::resetLongestGap);
        cluster.process(leader).kill();
        long killedNanos = System.nanoTime();
        boolean served = Polling.until(() -> cluster.poller().highestTerm() > term
                && cluster.poller().leader().isPresent());
        long electedNanos = System.nanoTime();
        served &= awaitAcknowledged(killedNanos);
        List<Long> outages = writers.stream().map(AckGapWriter::longestGapNanos).toList();
        long terms = cluster.poller().highestTerm() - term;
        cluster.restart(leader);
        if (!served) {
            return List.of(new Violation("Availability", "no write is acknowledged after kill " + number));
        }
        untilElected.record(electedNanos - killedNanos);
        outages.forEach(everyWriter::record);
        worstPerKill.record(Collections.max(outages));
        progress.accept("kill %d of %d: leader %s, new leader after %d ms, write outages %s ms, %d terms later"
                .formatted(
                        number,
                        plan.kills(),
                        leader,
                        (electedNanos - killedNanos) / 1_000_000,
                        outages.stream().map(nanos -> nanos / 1_000_000).toList(),
                        terms));
        cluster.awaitHealthy("after kill " + number);
        return List.of();
    }

    /** Waits until every writer has had a write acknowledged that was sent after {@code sinceNanos}. Returns false on timeout. */
    private boolean awaitAcknowledged(long sinceNanos) {
        return Polling.until(() -> writers.stream().allMatch(writer -> writer.lastAckedCallNanos() - sinceNanos > 0));
    }

    private Map<String, String> counts() {
        Map<String, String> counts = new LinkedHashMap<>();
        counts.put("kills of the leader", Long.toString(worstPerKill.summary().count()));
        for (LatencyHistogram latency : List.of(everyWriter, worstPerKill, untilElected)) {
            counts.put(latency.summary().name(), latency.toString());
        }
        counts.put("terms with a leader", Integer.toString(cluster.poller().termsWithLeader()));
        counts.put(
                "writes acknowledged",
                Long.toString(
                        writers.stream().mapToLong(AckGapWriter::acknowledged).sum()));
        counts.put(
                "writes failed after all retries",
                Long.toString(writers.stream().mapToLong(AckGapWriter::failures).sum()));
        counts.put("digests compared", Long.toString(cluster.digests().compared()));
        return counts;
    }
}
