package io.serviceregistry.bench.peer;

import io.serviceregistry.bench.report.Comparison;
import io.serviceregistry.bench.report.Comparison.Better;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * Measures the write outage after a leader failure ({@link Measure#OUTAGE}). The leader of each system is killed in turn, at a random time,
 * while one client writes. The outage is the longest gap between consecutive acknowledged writes that ends after the kill.
 */
final class Outages {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    private static final long STEADY_NANOS = NANOS_PER_SECOND;
    private static final long PATIENCE_NANOS = 60 * NANOS_PER_SECOND;
    private static final long LOOK_AGAIN_NANOS = 10_000_000;

    private final Pair pair;
    private final Plan plan;
    private final SplittableRandom lot;
    private long nextNumber = 1;

    Outages(Pair pair, Plan plan) {
        this.pair = pair;
        this.plan = plan;
        this.lot = new SplittableRandom(plan.seed());
    }

    List<Comparison> run() {
        List<Double> registry = new ArrayList<>();
        List<Double> peer = new ArrayList<>();
        for (int kill = 1; kill <= plan.kills(); kill++) {
            registry.add(killLeader(pair.registry()).outageMillis());
            peer.add(killLeader(pair.peer()).outageMillis());
            pair.say()
                    .accept("  kill %d: registry %.0f ms, %s %.0f ms"
                            .formatted(
                                    kill,
                                    registry.get(registry.size() - 1),
                                    pair.peer().name(),
                                    peer.get(peer.size() - 1)));
        }
        return List.of(
                new Comparison("write outage, median", "ms", Better.LESS, registry, peer),
                new Comparison(
                        "write outage, longest",
                        "ms",
                        Better.LESS,
                        List.of(longest(registry)),
                        List.of(longest(peer))));
    }

    /**
     * Compares the p99 write latency in a new leader's first second with that in the old leader's last second. Measured once, because only
     * the first election takes place among fully warmed-up nodes.
     */
    Comparison firstAnswers() {
        Kill kill = killLeader(pair.registry());
        return new Comparison(
                "p99 in a new leader's first second (beside warm nodes)",
                "ms",
                Better.LESS,
                List.of(kill.p99MillisFrom(kill.resumedNanos())),
                List.of(kill.p99MillisFrom(kill.atNanos() - NANOS_PER_SECOND)));
    }

    /** The acknowledgement times of sequential writes around a leader kill, and the time of the kill. */
    record Kill(List<Long> workedNanos, long atNanos) {
        double outageMillis() {
            return longestGapNanos(workedNanos, atNanos) / 1e6;
        }

        /** Returns the time of the first acknowledgement after the outage. */
        long resumedNanos() {
            long outage = longestGapNanos(workedNanos, atNanos);
            int i = workedNanos.size() - 1;
            while (workedNanos.get(i) - workedNanos.get(i - 1) != outage) {
                i--;
            }
            return workedNanos.get(i);
        }

        /** Returns the p99 latency of the writes that started and completed within one second from the given time. */
        double p99MillisFrom(long nanos) {
            List<Long> within = workedNanos.stream()
                    .filter(at -> at - nanos >= 0 && at - nanos <= NANOS_PER_SECOND)
                    .toList();
            long[] took = IntStream.range(1, within.size())
                    .mapToLong(i -> within.get(i) - within.get(i - 1))
                    .sorted()
                    .toArray();
            return (took.length == 0 ? NANOS_PER_SECOND : took[took.length * 99 / 100]) / 1e6;
        }
    }

    private Kill killLeader(Contender contender) {
        Probe probe = new Probe(contender);
        String leader = probe.leader();
        long killedNanos;
        List<Long> worked;
        try (OutageWriter writer = new OutageWriter(contender, nextNumber, lot.nextInt(3))) {
            awaitSteady(writer, System.nanoTime());
            LockSupport.parkNanos(lot.nextLong(NANOS_PER_SECOND));
            killedNanos = System.nanoTime();
            contender.process(leader).kill();
            awaitSteady(writer, killedNanos);
            // The first acknowledgement after the kill may have come from the old leader.
            awaitSteady(writer, System.nanoTime());
            writer.close();
            worked = writer.workedNanos();
        }
        nextNumber += worked.size() + 1; // Skips the number of the abandoned write, which may have been applied.
        contender.start(leader);
        probe.awaitReady(leader);
        return new Kill(worked, killedNanos);
    }

    /** Waits until the writes acknowledged after {@code sinceNanos} span more than one second. */
    private static void awaitSteady(OutageWriter writer, long sinceNanos) {
        long deadline = System.nanoTime() + PATIENCE_NANOS;
        while (System.nanoTime() - deadline < 0) {
            List<Long> worked = writer.workedNanos();
            for (Long at : worked) {
                if (at - sinceNanos > 0) {
                    long last = worked.get(worked.size() - 1);
                    if (last - at > STEADY_NANOS) {
                        return;
                    }
                    break;
                }
            }
            LockSupport.parkNanos(LOOK_AGAIN_NANOS);
        }
        throw new IllegalStateException("writes did not resume within " + PATIENCE_NANOS / NANOS_PER_SECOND + " s");
    }

    /** Returns the longest gap between consecutive acknowledgements that ends after the kill. */
    static long longestGapNanos(List<Long> workedNanos, long killedNanos) {
        long longest = 0;
        for (int i = 1; i < workedNanos.size(); i++) {
            if (workedNanos.get(i) - killedNanos > 0) {
                longest = Math.max(longest, workedNanos.get(i) - workedNanos.get(i - 1));
            }
        }
        return longest;
    }

    private static double longest(List<Double> outages) {
        return outages.stream().mapToDouble(Double::doubleValue).max().orElseThrow();
    }
}
