package io.serviceregistry.bench.benchmark.visibility;

import io.serviceregistry.bench.report.LatencyHistogram;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Tracks one kind of event that every watch must receive exactly once per instance, and records its latency on each watch. Timestamps are
 * passed in. Thread-safe, because each watch reports on the thread of its connection.
 */
final class WatchEventTracker {
    /** Tolerance for early events, because lease expiry uses registry time, which has millisecond resolution. */
    private static final long ROUNDING_NANOS = 1_000_000;

    private final String change;
    private final List<LatencyHistogram> watches;
    private final VisibilityErrorCollector errors;
    private final Map<String, Expected> expected = new HashMap<>(); // Guarded by this, including its values.

    /** An expected event: the earliest time at which it may occur, and which watches have received it. */
    private record Expected(long causeNanos, boolean measured, BitSet received) {}

    /**
     * Creates a tracker with no expected events.
     *
     * @param change the name of the event, for violation messages
     * @param watches the latency histogram of each watch
     */
    WatchEventTracker(String change, List<LatencyHistogram> watches, VisibilityErrorCollector errors) {
        this.change = change;
        this.watches = List.copyOf(watches);
        this.errors = errors;
    }

    /**
     * Registers an expected event for an instance. Must be called before the event can occur.
     *
     * @param causeNanos the earliest time at which the event may occur
     * @param measured false during the warm-up, when the event is still required but its latency is not recorded
     */
    synchronized void expect(String instanceId, long causeNanos, boolean measured) {
        expected.put(instanceId, new Expected(causeNanos, measured, new BitSet()));
    }

    /** Stops expecting an event for an instance, because its call failed and the outcome is unknown. */
    synchronized void forget(String instanceId) {
        expected.remove(instanceId);
    }

    CompletableFuture<?> forgetIfFailed(String instanceId, CompletableFuture<?> call) {
        return call.whenComplete((response, failure) -> {
            if (failure != null) {
                forget(instanceId);
            }
        });
    }

    /** Records that a watch received the event for an instance. Ignores instances for which no event is expected. */
    synchronized void onEvent(int watch, String instanceId, long atNanos) {
        Expected change = expected.get(instanceId);
        if (change == null) {
            return;
        }
        if (change.received.get(watch)) {
            errors.addViolation("Unique", "watch " + watch + " was told twice that " + instanceId + ' ' + this.change);
            return;
        }
        change.received.set(watch);
        long nanos = atNanos - change.causeNanos;
        if (nanos < -ROUNDING_NANOS) {
            errors.addViolation(
                    "NoEarlyExpiry",
                    "watch " + watch + " was told that " + instanceId + ' ' + this.change + ", " + -nanos / 1e6
                            + " ms before it could");
        } else if (change.measured) {
            watches.get(watch).record(nanos);
        }
    }

    /** Returns true if every watch has received every expected event. */
    synchronized boolean allReceived() {
        return expected.values().stream().allMatch(each -> each.received.cardinality() == watches.size());
    }

    /** Returns the sorted ids of the instances whose event the watch has not received. */
    synchronized List<String> missing(int watch) {
        return expected.entrySet().stream()
                .filter(each -> !each.getValue().received.get(watch))
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
