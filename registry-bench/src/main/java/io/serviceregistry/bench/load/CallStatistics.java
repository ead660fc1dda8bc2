package io.serviceregistry.bench.load;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Recorder;

/**
 * Collects the counts, latencies and errors of the calls in a load run. The load driver supplies one timestamp per call, which determines
 * whether the call falls within the measurement period. Thread-safe.
 */
final class CallStatistics {
    /** Upper limit of the histogram; higher latencies are recorded as this value. */
    static final long MAX_LATENCY_NANOS = 120_000_000_000L;

    private static final int SIGNIFICANT_DIGITS = 3;

    private final long fromNanos;
    private final long untilNanos;
    private final Recorder latency = new Recorder(1, MAX_LATENCY_NANOS, SIGNIFICANT_DIGITS);
    private final LongAdder calls = new LongAdder();
    private final LongAdder items = new LongAdder();
    private final LongAdder acknowledged = new LongAdder();
    private final Map<String, LongAdder> errors = new ConcurrentHashMap<>();

    /** Creates statistics for a measurement period in monotonic time, from inclusive and until exclusive. */
    CallStatistics(long fromNanos, long untilNanos) {
        this.fromNanos = fromNanos;
        this.untilNanos = untilNanos;
    }

    /** Records a successful call. Its latency and throughput count only if the timestamp is within the measurement period. */
    void recordSuccess(long atNanos, long latencyNanos, int itemsDone) {
        acknowledged.add(itemsDone);
        if (atNanos - fromNanos >= 0 && atNanos - untilNanos < 0) {
            calls.increment();
            items.add(itemsDone);
            latency.recordValue(Math.max(1, Math.min(latencyNanos, MAX_LATENCY_NANOS)));
        }
    }

    void recordFailure(String reason) {
        errors.computeIfAbsent(reason, unused -> new LongAdder()).increment();
    }

    /** Returns the result, with rates computed from the start of the measurement until {@code endNanos}. Call only once. */
    LoadResult result(long endNanos) {
        Map<String, Long> failures = new TreeMap<>();
        errors.forEach((reason, count) -> failures.put(reason, count.sum()));
        double seconds = (endNanos - fromNanos) / 1e9;
        return new LoadResult(
                seconds, calls.sum(), items.sum(), acknowledged.sum(), latency.getIntervalHistogram(), failures);
    }
}
