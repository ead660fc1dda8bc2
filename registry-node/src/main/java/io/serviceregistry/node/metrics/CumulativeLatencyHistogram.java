package io.serviceregistry.node.metrics;

import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.distribution.CountAtBucket;
import io.micrometer.core.instrument.distribution.HistogramSnapshot;
import java.util.Arrays;
import java.util.Collection;
import java.util.OptionalDouble;

/** A cumulative latency histogram with the buckets of {@link NodeMetrics}. Immutable. */
final class CumulativeLatencyHistogram {
    /** The number of durations up to each bucket boundary, followed by the number of all durations. */
    private final long[] counts;

    private CumulativeLatencyHistogram(long[] counts) {
        this.counts = counts;
    }

    /** Returns the sum of the histograms of the given timers. */
    static CumulativeLatencyHistogram of(Collection<Timer> timers) {
        long[] counts = new long[NodeMetrics.BUCKETS.size() + 1];
        for (Timer timer : timers) {
            HistogramSnapshot snapshot = timer.takeSnapshot();
            CountAtBucket[] buckets = snapshot.histogramCounts();
            for (int i = 0; i < counts.length; i++) {
                counts[i] += i < counts.length - 1 ? (long) buckets[i].count() : snapshot.count();
            }
        }
        return new CumulativeLatencyHistogram(counts);
    }

    /** Returns the histogram of the durations that were recorded after an earlier one. */
    CumulativeLatencyHistogram minus(CumulativeLatencyHistogram earlier) {
        long[] difference = new long[counts.length];
        Arrays.setAll(difference, i -> counts[i] - earlier.counts[i]);
        return new CumulativeLatencyHistogram(difference);
    }

    /**
     * Estimates a quantile by linear interpolation within its bucket, like {@code histogram_quantile} of Prometheus. Returns the highest
     * boundary if the quantile is above it, and empty if there are no durations.
     */
    OptionalDouble quantileMillis(double quantile) {
        double rank = quantile * counts[counts.length - 1];
        if (rank <= 0) {
            return OptionalDouble.empty();
        }
        double lowerMillis = 0;
        long below = 0;
        for (int i = 0; i < counts.length - 1; i++) {
            double upperMillis = (double) NodeMetrics.BUCKETS.get(i).toMillis();
            if (counts[i] >= rank) {
                return OptionalDouble.of(
                        lowerMillis + (upperMillis - lowerMillis) * (rank - below) / (counts[i] - below));
            }
            lowerMillis = upperMillis;
            below = counts[i];
        }
        return OptionalDouble.of(lowerMillis);
    }
}
