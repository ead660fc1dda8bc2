package io.serviceregistry.bench.benchmark.compare;

import io.serviceregistry.bench.report.PairedComparison;
import io.serviceregistry.testkit.Polling;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Measures the write outage after a leader failure ({@link ComparisonBenchmark#OUTAGE}). The leader of each system is killed in turn, at a random time,
 * while one client writes. The outage is the longest gap between consecutive acknowledged writes that ends after the kill.
 */
final class FailoverBenchmark {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    private static final long STEADY_NANOS = NANOS_PER_SECOND;

    private final RegistryAndEtcdClusters pair;
    private final ComparisonSettings plan;
    private final SplittableRandom random;
    private long nextNumber = 1;

    FailoverBenchmark(RegistryAndEtcdClusters pair, ComparisonSettings plan) {
        this.pair = pair;
        this.plan = plan;
        this.random = new SplittableRandom(plan.seed());
    }

    List<PairedComparison> run() {
        List<Double> registry = new ArrayList<>();
        List<Double> peer = new ArrayList<>();
        for (int kill = 1; kill <= plan.kills(); kill++) {
            double ours = killLeader(pair.registry()).outageMillis();
            double theirs = killLeader(pair.peer()).outageMillis();
            registry.add(ours);
            peer.add(theirs);
            String name = pair.peer().name();
            pair.progress()
                    .accept(String.format(
                            Locale.ROOT, "  kill %d: registry %.0f ms, %s %.0f ms", kill, ours, name, theirs));
        }
        return List.of(
                PairedComparison.ofCost("write outage, median", "ms", registry, peer),
                PairedComparison.ofCost(
                        "write outage, longest",
                        "ms",
                        List.of(Collections.max(registry)),
                        List.of(Collections.max(peer))));
    }

    /**
     * Compares the p99 write latency in a new leader's first second with that in the old leader's last second. Measured once, because only
     * the first election takes place among fully warmed-up nodes.
     */
    PairedComparison newLeaderLatency() {
        Failover kill = killLeader(pair.registry());
        return PairedComparison.ofCost(
                "p99 in a new leader's first second (beside warm nodes)",
                "ms",
                List.of(kill.p99MillisFrom(kill.resumedNanos())),
                List.of(kill.p99MillisFrom(kill.killNanos() - NANOS_PER_SECOND)));
    }

    /** The acknowledgement times of sequential writes around a leader kill, and the time of the kill. */
    record Failover(List<Long> ackNanos, long killNanos) {
        double outageMillis() {
            return longestGapNanos(ackNanos, killNanos) / 1e6;
        }

        /** Returns the time of the first acknowledgement after the outage. */
        long resumedNanos() {
            long outage = longestGapNanos(ackNanos, killNanos);
            int i = ackNanos.size() - 1;
            while (ackNanos.get(i) - ackNanos.get(i - 1) != outage) {
                i--;
            }
            return ackNanos.get(i);
        }

        /** Returns the p99 latency of the writes that started and completed within one second from the given time. */
        double p99MillisFrom(long nanos) {
            List<Long> within = ackNanos.stream()
                    .filter(at -> at - nanos >= 0 && at - nanos <= NANOS_PER_SECOND)
                    .toList();
            long[] latencies = IntStream.range(1, within.size())
                    .mapToLong(i -> within.get(i) - within.get(i - 1))
                    .sorted()
                    .toArray();
            return (latencies.length == 0 ? NANOS_PER_SECOND : latencies[latencies.length * 99 / 100]) / 1e6;
        }
    }

    private Failover killLeader(BenchmarkedGrpcCluster contender) {

        String leader = contender.leader();
        long killedNanos;
        List<Long> acks;
        try (FailoverProbeWriter writer = new FailoverProbeWriter(contender, nextNumber, random.nextInt(3))) {
            awaitSteady(writer, System.nanoTime());
            LockSupport.parkNanos(random.nextLong(NANOS_PER_SECOND));
            killedNanos = System.nanoTime();
            contender.process(leader).kill();
            awaitSteady(writer, killedNanos);
            // The first acknowledgement after the kill may have come from the old leader.
            awaitSteady(writer, System.nanoTime());
            writer.close();
            acks = writer.ackNanos();
        }
        nextNumber += acks.size() + 1; // Skips the number of the abandoned write, which may have been applied.
        contender.start(leader);
        contender.awaitReady(leader);
        return new Failover(acks, killedNanos);
    }

    /** Waits until the writes acknowledged after {@code sinceNanos} span more than one second. */
    private static void awaitSteady(FailoverProbeWriter writer, long sinceNanos) {
        Polling.await("writes to resume", Duration.ofMinutes(1), Polling.INTERVAL, () -> {
            List<Long> acks = writer.ackNanos();
            return acks.stream()
                    .filter(at -> at - sinceNanos > 0)
                    .limit(1)
                    .anyMatch(first -> acks.get(acks.size() - 1) - first > STEADY_NANOS);
        });
    }

    /** Returns the longest gap between consecutive acknowledgements that ends after the kill. */
    static long longestGapNanos(List<Long> ackNanos, long killedNanos) {
        long longest = 0;
        for (int i = 1; i < ackNanos.size(); i++) {
            if (ackNanos.get(i) - killedNanos > 0) {
                longest = Math.max(longest, ackNanos.get(i) - ackNanos.get(i - 1));
            }
        }
        return longest;
    }
}
