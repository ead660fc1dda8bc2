package io.serviceregistry.bench.visibility;

import io.serviceregistry.bench.report.Latency;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tracks one kind of event that every watch must receive exactly once per instance, and records its latency on each watch. Timestamps are
 * passed in. Thread-safe, because each watch reports on the thread of its connection.
 */
final class Sightings {
    /** Tolerance for early events, because lease expiry uses registry time, which has millisecond resolution. */
    private static final long ROUNDING_NANOS = 1_000_000;

    private final String change;
    private final List<Latency> watches;
    private final Findings findings;
    private final Map<String, Expected> expected = new HashMap<>(); // Guarded by this, including its values.

    /** An expected event: the earliest time at which it may occur, and which watches have received it. */
    private record Expected(long causeNanos, boolean counts, boolean[] told) {}

    /**
     * Creates a tracker with no expected events.
     *
     * @param change the name of the event, for violation messages
     * @param watches the latency histogram of each watch
     */
    Sightings(String change, List<Latency> watches, Findings findings) {
        this.change = change;
        this.watches = List.copyOf(watches);
        this.findings = findings;
    }

    /**
     * Registers an expected event for an instance. Must be called before the event can occur.
     *
     * @param causeNanos the earliest time at which the event may occur
     * @param counts false during the warm-up, when the event is still required but its latency is not recorded
     */
    synchronized void expect(String instanceId, long causeNanos, boolean counts) {
        expected.put(instanceId, new Expected(causeNanos, counts, new boolean[watches.size()]));
    }

    /** Stops expecting an event for an instance, because its call failed and the outcome is unknown. */
    synchronized void forget(String instanceId) {
        expected.remove(instanceId);
    }

    /** Records that a watch received the event for an instance. Ignores instances for which no event is expected. */
    synchronized void told(int watch, String instanceId, long atNanos) {
        Expected change = expected.get(instanceId);
        if (change == null) {
            return;
        }
        if (change.told[watch]) {
            findings.violated("Unique", "watch " + watch + " was told twice that " + instanceId + ' ' + this.change);
            return;
        }
        change.told[watch] = true;
        long nanos = atNanos - change.causeNanos;
        if (nanos < -ROUNDING_NANOS) {
            findings.violated(
                    "NoEarlyExpiry",
                    "watch " + watch + " was told that " + instanceId + ' ' + this.change + ", " + -nanos / 1e6
                            + " ms before it could");
        } else if (change.counts) {
            watches.get(watch).took(nanos);
        }
    }

    /** Returns true if every watch has received every expected event. */
    synchronized boolean allTold() {
        return expected.values().stream().allMatch(Sightings::allTold);
    }

    private static boolean allTold(Expected change) {
        for (boolean told : change.told) {
            if (!told) {
                return false;
            }
        }
        return true;
    }

    /** Returns the sorted ids of the instances whose event the watch has not received. */
    synchronized List<String> untold(int watch) {
        List<String> untold = new ArrayList<>();
        expected.forEach((instanceId, change) -> {
            if (!change.told[watch]) {
                untold.add(instanceId);
            }
        });
        return untold.stream().sorted().toList();
    }
}
