package io.serviceregistry.bench.load;

import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.HdrHistogram.Histogram;

/**
 * The throughput, latencies and errors of a load run.
 *
 * @param seconds the duration of the measurement
 * @param calls the number of successful calls in the measurement period
 * @param items the number of operations in those calls; one call may renew many leases
 * @param acknowledged the number of successful operations in the whole run, including the warm-up and calls that completed late
 * @param latencyNanos the latencies of the calls counted in {@code calls}
 * @param errors the number of failed calls by reason, including the warm-up
 */
public record LoadResult(
        double seconds, long calls, long items, long acknowledged, Histogram latencyNanos, Map<String, Long> errors) {
    private static final double NANOS_PER_MILLI = 1e6;

    public LoadResult {
        errors = new TreeMap<>(errors);
    }

    public double itemsPerSecond() {
        return items / seconds;
    }

    /** Returns the latency at a percentile (0 to 100), in milliseconds. */
    public double percentileMillis(double percentile) {
        return latencyNanos.getValueAtPercentile(percentile) / NANOS_PER_MILLI;
    }

    public double maxMillis() {
        return latencyNanos.getMaxValue() / NANOS_PER_MILLI;
    }

    public long failures() {
        return errors.values().stream().mapToLong(Long::longValue).sum();
    }

    public String summary() {
        return String.format(
                Locale.ROOT,
                "%,.0f/s, p50 %.2f ms, p99 %.2f ms",
                itemsPerSecond(),
                percentileMillis(50),
                percentileMillis(99));
    }
}
