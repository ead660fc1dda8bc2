package io.serviceregistry.bench.soak;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The samples of one resource of one node, and the verdict on their growth. Not thread-safe.
 *
 * <p>The run is divided into five equal windows. The first two are a warm-up, in which bounded buffers fill. Each of the others is
 * represented by its minimum, which ignores both spikes and the sawtooth of a log that is purged periodically. Growth is sustained if the
 * minimum rises twice.
 */
final class ResourceSeries {
    /** Gives each window ten minutes, which is the longest interval between snapshots and the retention of write outcomes. */
    static final Duration MIN_DURATION = Duration.ofMinutes(50);

    private static final int WINDOWS = 5;
    private static final int WARM_UP_WINDOWS = 2;
    private static final int MIN_SAMPLES_PER_WINDOW = 5;

    enum Trend {
        TOO_SHORT,
        FLAT,
        ROSE_ONCE,
        GROWING
    }

    private record Sample(Duration elapsed, double value) {}

    private final List<Sample> samples = new ArrayList<>();

    /** Appends a sample. Samples must be added in chronological order. */
    void add(Duration elapsed, double value) {
        samples.add(new Sample(elapsed, value));
    }

    double first() {
        return samples.get(0).value();
    }

    double last() {
        return samples.get(samples.size() - 1).value();
    }

    Trend trend(double significantRise) {
        List<Double> minima = windowMinima();
        if (minima.isEmpty()) {
            return Trend.TOO_SHORT;
        }
        boolean roseFirst = minima.get(1) - minima.get(0) >= significantRise;
        boolean roseLast = minima.get(2) - minima.get(1) >= significantRise;
        if (roseFirst && roseLast) {
            return Trend.GROWING;
        }
        return roseFirst || roseLast ? Trend.ROSE_ONCE : Trend.FLAT;
    }

    /** Returns the minimum of each window after the warm-up, or an empty list if the run is too short or has too few samples. */
    List<Double> windowMinima() {
        long totalMillis = samples.isEmpty()
                ? 0
                : samples.get(samples.size() - 1).elapsed().toMillis();
        if (totalMillis < MIN_DURATION.toMillis()) {
            return List.of();
        }
        List<Double> minima = new ArrayList<>();
        for (int window = WARM_UP_WINDOWS; window < WINDOWS; window++) {
            long afterMillis = totalMillis * window / WINDOWS;
            long untilMillis = totalMillis * (window + 1) / WINDOWS;
            var values = samples.stream()
                    .filter(each -> each.elapsed().toMillis() > afterMillis
                            && each.elapsed().toMillis() <= untilMillis)
                    .mapToDouble(Sample::value)
                    .summaryStatistics();
            if (values.getCount() < MIN_SAMPLES_PER_WINDOW) {
                return List.of();
            }
            minima.add(values.getMin());
        }
        return minima;
    }
}
