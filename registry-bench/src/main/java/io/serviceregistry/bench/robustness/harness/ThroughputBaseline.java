package io.serviceregistry.bench.robustness.harness;

import io.serviceregistry.testkit.Polling;
import java.time.Duration;

/** The workload's write throughput on a healthy cluster. The cluster must regain a fraction of it before the next fault is injected. */
public record ThroughputBaseline(ClusterUnderLoad cluster, double writesPerSecond) {
    private static final Duration MEASURE_TIME = Duration.ofSeconds(5);
    private static final Duration SAMPLE_TIME = Duration.ofSeconds(1);

    /** The fraction of the baseline throughput that must be reached. It is low because other programs share the CPU cores. */
    private static final double MIN_FRACTION = 0.25;

    /** Measures the write throughput of a healthy cluster for five seconds. */
    public static ThroughputBaseline measure(ClusterUnderLoad cluster) {
        return new ThroughputBaseline(cluster, rate(cluster, MEASURE_TIME));
    }

    /**
     * Waits until every node serves requests and the write throughput reaches the required fraction of the baseline. Returns false on
     * timeout.
     */
    public boolean await() {
        return cluster.workload().recorded().awaitProgress()
                && Polling.until(() -> rate(cluster, SAMPLE_TIME) >= MIN_FRACTION * writesPerSecond);
    }

    private static double rate(ClusterUnderLoad cluster, Duration time) {
        long before = applied(cluster);
        long startNanos = System.nanoTime();
        Polling.sleep(time);
        return (applied(cluster) - before) * 1e9 / (System.nanoTime() - startNanos);
    }

    private static long applied(ClusterUnderLoad cluster) {
        return cluster.nodes().stream()
                .mapToLong(cluster.workload().recorded().history()::writesThrough)
                .sum();
    }
}
