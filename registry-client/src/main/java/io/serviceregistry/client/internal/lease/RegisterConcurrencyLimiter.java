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
public final class RegisterConcurrencyLimiter {
    /** Maximum number of concurrent Register requests. Enough to fill one batch of the Raft log. */
    static final int MAX_IN_FLIGHT = 64;

    private final Set<RegistrationEpoch> inFlight = new HashSet<>();
    private final Map<RegistrationEpoch, Runnable> waiting = new LinkedHashMap<>();

    /** Returns true if a permit was acquired. Otherwise queues the request, and runs the callback when a permit is granted. */
    boolean tryAcquire(RegistrationEpoch epoch, Runnable onGranted) {
        if (inFlight.size() < MAX_IN_FLIGHT) {
            inFlight.add(epoch);
            return true;
        }
        waiting.put(epoch, onGranted);
        return false;
    }

    /** Releases the epoch's permit, or cancels its wait for one. Does nothing if it has neither. */
    void release(RegistrationEpoch epoch) {
        waiting.remove(epoch);
        if (inFlight.remove(epoch) && !waiting.isEmpty()) {
            RegistrationEpoch next = waiting.keySet().iterator().next();
            inFlight.add(next);
            Objects.requireNonNull(waiting.remove(next)).run();
        }
    }
}
