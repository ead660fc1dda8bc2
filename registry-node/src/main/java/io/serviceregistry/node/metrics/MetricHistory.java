package io.serviceregistry.node.metrics;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalDouble;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The last hour of a few metrics, for the charts of the web UI. Thread-safe.
 *
 * <p>It samples the existing counters and histograms once a minute, so it adds no work to requests, and needs about 12 KB.
 */
public final class MetricHistory {
    static final Duration INTERVAL = Duration.ofMinutes(1);
    private static final Duration RETENTION = Duration.ofHours(1);

    /**
     * The metrics of one interval.
     *
     * @param ageMillis the time since the end of the interval
     * @param instances the number of instances at the end of the interval
     * @param removals the instances that were removed automatically
     * @param p50Millis the median request latency, or empty if there were no requests
     */
    public record Point(
            long ageMillis,
            long durationMillis,
            long instances,
            long registrations,
            long leaseExpiries,
            long removals,
            OptionalDouble p50Millis,
            OptionalDouble p99Millis) {}

    /** The number of instances and the totals of the counters at one time. */
    private record Sample(
            long nanos,
            long instances,
            long registrations,
            long leaseExpiries,
            long removals,
            CumulativeLatencyHistogram latencies) {}

    private final NodeMetrics metrics;
    private final BooleanSupplier ready;
    private final LongSupplier instances;
    private final Clock clock;
    private final Deque<Sample> samples = new ArrayDeque<>();

    /** Creates a history that starts once the node is {@code ready}, so that the replay of its log does not appear as new changes. */
    public MetricHistory(NodeMetrics metrics, BooleanSupplier ready, LongSupplier instances, Clock clock) {
        this.metrics = metrics;
        this.ready = ready;
        this.instances = instances;
        this.clock = clock;
    }

    /** Takes a sample if one is due. Must be called about once a second. */
    public synchronized void tick() {
        long now = clock.monotonicNanos();
        if (samples.isEmpty() ? ready.getAsBoolean() : now - samples.getLast().nanos() >= INTERVAL.toNanos()) {
            samples.addLast(sample(now));
            while (now - samples.getFirst().nanos() > RETENTION.toNanos()) {
                samples.removeFirst();
            }
        }
    }

    /** Returns the intervals up to now, oldest first. The first has no duration, and gives only the initial number of instances. */
    public synchronized List<Point> points() {
        tick();
        if (samples.isEmpty()) {
            return List.of();
        }
        long now = clock.monotonicNanos();
        List<Point> points = new ArrayList<>();
        Sample previous = samples.getFirst();
        for (Sample sample : samples) {
            points.add(between(previous, sample, now));
            previous = sample;
        }
        points.add(between(previous, sample(now), now));
        return points;
    }

    private Sample sample(long now) {
        long registrations = changes("registered") + changes("replaced");
        var latencies = metrics.latencies(MetricDefinition.REQUEST_TIME);
        return new Sample(
                now,
                instances.getAsLong(),
                registrations,
                metrics.count(MetricDefinition.LEASE_EXPIRIES),
                changes("expired"),
                latencies);
    }

    private long changes(String reason) {
        return metrics.count(MetricDefinition.CHANGES, "reason", reason);
    }

    private static Point between(Sample start, Sample end, long now) {
        CumulativeLatencyHistogram latencies = end.latencies().minus(start.latencies());
        return new Point(
                Duration.ofNanos(now - end.nanos()).toMillis(),
                Duration.ofNanos(end.nanos() - start.nanos()).toMillis(),
                end.instances(),
                end.registrations() - start.registrations(),
                end.leaseExpiries() - start.leaseExpiries(),
                end.removals() - start.removals(),
                latencies.quantileMillis(0.5),
                latencies.quantileMillis(0.99));
    }
}
