package io.serviceregistry.client.internal.lease;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Limits the number of concurrent Register requests, and admits waiting ones in FIFO order. A lease starts when it is granted. With a
 * thousand concurrent calls, its response and first renewal would be delayed by seconds, and retries of timed-out attempts would add more
 * load.
 *
 * <p>Confined to the scheduler's thread.
 */
public final class Turns {
    /** Maximum number of concurrent Register requests. Enough to fill one batch of the Raft log. */
    static final int AT_ONCE = 64;

    private final Set<Era> underway = new HashSet<>();
    private final Map<Era, Runnable> waiting = new LinkedHashMap<>();

    /** Returns true if a permit was acquired. Otherwise queues the request, and runs the callback when a permit is granted. */
    boolean take(Era who, Runnable later) {
        if (underway.size() < AT_ONCE) {
            underway.add(who);
            return true;
        }
        waiting.put(who, later);
        return false;
    }

    /** Releases the epoch's permit, or cancels its wait for one. Does nothing if it has neither. */
    void leave(Era who) {
        waiting.remove(who);
        if (underway.remove(who) && !waiting.isEmpty()) {
            Era next = waiting.keySet().iterator().next();
            underway.add(next);
            Objects.requireNonNull(waiting.remove(next)).run();
        }
    }
}
