package io.serviceregistry.bench.fault;

import java.time.Duration;

/** The workload's write throughput on a healthy cluster. The cluster must regain a fraction of it before the next fault is injected. */
final class Baseline {
    private static final Duration MEASURED = Duration.ofSeconds(5);
    private static final Duration LOOK = Duration.ofSeconds(1);

    /** The fraction of the baseline throughput that must be reached. It is low because other programs share the CPU cores. */
    private static final double SHARE = 0.25;

    private final LoadedCluster cluster;
    private final double writesPerSecond;

    private Baseline(LoadedCluster cluster, double writesPerSecond) {
        this.cluster = cluster;
        this.writesPerSecond = writesPerSecond;
    }

    /** Measures the write throughput of a healthy cluster for five seconds. */
    static Baseline measure(LoadedCluster cluster) {
        return new Baseline(cluster, rate(cluster, MEASURED));
    }

    /**
     * Waits until every node serves requests and the write throughput reaches the required fraction of the baseline. Returns false on
     * timeout.
     */
    boolean await() {
        return cluster.load().recorded().awaitProgress()
                && Waiting.until(() -> rate(cluster, LOOK) >= SHARE * writesPerSecond);
    }

    double writesPerSecond() {
        return writesPerSecond;
    }

    private static double rate(LoadedCluster cluster, Duration time) {
        long before = applied(cluster);
        long beganNanos = System.nanoTime();
        cluster.elapse(time);
        return (applied(cluster) - before) * 1e9 / (System.nanoTime() - beganNanos);
    }

    private static long applied(LoadedCluster cluster) {
        return cluster.nodes().stream()
                .mapToLong(cluster.load().recorded().history()::writesThrough)
                .sum();
    }
}
