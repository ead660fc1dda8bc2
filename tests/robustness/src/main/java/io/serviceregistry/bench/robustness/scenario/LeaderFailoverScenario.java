package io.serviceregistry.bench.robustness.scenario;

import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.bench.robustness.harness.MonitoredCluster;
import io.serviceregistry.bench.robustness.harness.RobustnessScenario;
import io.serviceregistry.bench.robustness.workload.WriteOutageProbe;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * The {@code kills} scenario: repeatedly kills the leader of a cluster with default settings, and measures how long writes are unavailable.
 * It runs as many continuous writers as there are nodes.
 *
 * <p>The killed node is restarted only after every writer has had a write acknowledged, so that its startup does not take CPU time from the
 * measured election. All nodes are healthy before the next kill.
 */
public final class LeaderFailoverScenario extends RobustnessScenario {
    private static final long STEADY_NANOS = 1_000_000_000L;
    private static final long NANOS_PER_SECOND = 1_000_000_000L;

    private final int kills;
    private final MonitoredCluster cluster = new MonitoredCluster(plan);
    private final List<WriteOutageProbe> writers = new ArrayList<>();
    private final LatencyHistogram everyWriter = new LatencyHistogram("write outage, each writer");
    private final LatencyHistogram worstPerKill = new LatencyHistogram("write outage, the worst writer of a kill");
    private final LatencyHistogram untilElected = new LatencyHistogram("from a kill until another node leads");

    public LeaderFailoverScenario(FaultTestSettings plan, int kills) {
        super(plan);
        this.kills = kills;
    }

    @Override
    protected void execute() {
        start(cluster);
        onClose(() -> writers.forEach(WriteOutageProbe::close));
        for (int i = 1; i <= plan.nodes(); i++) {
            writers.add(new WriteOutageProbe("steady-" + i, cluster.addresses(), Duration.ofMillis(5)));
        }
        for (int kill = 1; kill <= kills && report.isClean(); kill++) {
            kill(kill).ifPresent(problem -> report.violated("Availability", problem));
        }
        cluster.runFinalChecks(report);
        report.addAll(cluster.digests().violations());
        report.count("kills of the leader", worstPerKill.summary().count());
        Stream.of(everyWriter, worstPerKill, untilElected)
                .forEach(latency -> report.count(latency.summary().name(), latency));
        report.count("terms with a leader", cluster.poller().termsWithLeader());
        report.count(
                "writes acknowledged",
                writers.stream().mapToLong(WriteOutageProbe::acknowledged).sum());
        report.count(
                "writes failed after all retries",
                writers.stream().mapToLong(WriteOutageProbe::failures).sum());
        report.count("digests compared", cluster.digests().compared());
    }

    /** Kills the leader once. Returns the problem if the cluster is unavailable before or after that. */
    private Optional<String> kill(int number) {
        if (!awaitAcknowledged(System.nanoTime() + STEADY_NANOS)) {
            return Optional.of("writes are stalled before kill " + number);
        }
        LockSupport.parkNanos(random.nextLong(NANOS_PER_SECOND));
        if (!Polling.until(() -> cluster.poller().leader().isPresent())) {
            return Optional.of("there is no leader before kill " + number);
        }
        String leader = cluster.poller().leader().orElseThrow();
        long term = cluster.poller().highestTerm();
        writers.forEach(WriteOutageProbe::resetLongestGap);
        cluster.process(leader).kill();
        long killedNanos = System.nanoTime();
        boolean served = Polling.until(() -> cluster.poller().highestTerm() > term
                && cluster.poller().leader().isPresent());
        long electedNanos = System.nanoTime();
        served &= awaitAcknowledged(killedNanos);
        List<Long> outages =
                writers.stream().map(WriteOutageProbe::longestGapNanos).toList();
        long terms = cluster.poller().highestTerm() - term;
        cluster.restart(leader);
        if (!served) {
            return Optional.of("no write is acknowledged after kill " + number);
        }
        untilElected.record(electedNanos - killedNanos);
        outages.forEach(everyWriter::record);
        worstPerKill.record(Collections.max(outages));
        List<Long> outageMillis =
                outages.stream().map(nanos -> nanos / 1_000_000).toList();
        progress("kill %d of %d: leader %s, new leader after %d ms, write outages %s ms, %d terms later"
                .formatted(number, kills, leader, (electedNanos - killedNanos) / 1_000_000, outageMillis, terms));
        cluster.awaitHealthy("after kill " + number);
        return Optional.empty();
    }

    /** Waits until every writer has had a write acknowledged that was sent after {@code sinceNanos}. Returns false on timeout. */
    private boolean awaitAcknowledged(long sinceNanos) {
        return Polling.until(() -> writers.stream().allMatch(writer -> writer.lastAckedCallNanos() - sinceNanos > 0));
    }
}
