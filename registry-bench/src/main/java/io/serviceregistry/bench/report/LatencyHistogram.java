package io.serviceregistry.bench.report;

import java.util.Locale;
import org.HdrHistogram.Histogram;
import org.HdrHistogram.SynchronizedHistogram;

/** A named histogram of the latencies of one operation. Thread-safe. */
public final class LatencyHistogram {
    /** Upper limit of the histogram, above any call deadline; higher latencies are recorded as this value. */
    private static final long MAX_NANOS = 120_000_000_000L;

    private static final int SIGNIFICANT_DIGITS = 3;
    private static final double NANOS_PER_MILLI = 1e6;

    private final String name;
    private final Histogram nanos = new SynchronizedHistogram(1, MAX_NANOS, SIGNIFICANT_DIGITS);

    public record Summary(String name, long count, double p50Millis, double p99Millis, double maxMillis) {}

    public LatencyHistogram(String name) {
        this.name = name;
    }

    /** Records one sample, clamped to the range of the histogram. */
    public void record(long latencyNanos) {
        nanos.recordValue(Math.max(1, Math.min(latencyNanos, MAX_NANOS)));
    }

    public Summary summary() {
        return new Summary(name, nanos.getTotalCount(), millis(50), millis(99), millis(100));
    }

    private double millis(double percentile) {
        return nanos.getValueAtPercentile(percentile) / NANOS_PER_MILLI;
    }

    /** Adds rows for p50, p99 and the maximum to a table whose columns are name, unit and value. */
    public void addTo(ResultTable table) {
        table.row(name + ", p50", "ms", millis(50));
        table.row(name + ", p99", "ms", millis(99));
        table.row(name + ", max", "ms", millis(100));
    }

    @Override
    public String toString() {
        return nanos.getTotalCount() == 0
                ? "none"
                : String.format(
                        Locale.ROOT,
                        "p50 %.0f ms, p90 %.0f ms, p99 %.0f ms, max %.0f ms",
                        millis(50),
                        millis(90),
                        millis(99),
                        millis(100));
    }
}
