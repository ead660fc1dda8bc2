package io.serviceregistry.client.internal.lease;

import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * Lets a bounded number of registrations be underway, in the order in which they came. A lease runs from its grant. Among a thousand
 * calls at once its answer and its first renewal wait for seconds, and attempts that time out add to the crowd.
 *
 * <p>Confined to the scheduler's thread.
 */
public final class Turns {
    /** Enough to fill a round of the log. */
    static final int AT_ONCE = 64;

    private final Set<Era> underway = new HashSet<>();
    private final Map<Era, Runnable> waiting = new LinkedHashMap<>();

    /** True if it is its turn now. Otherwise it waits, and {@code later} runs when its turn has come. */
    boolean take(Era who, Runnable later) {
        if (underway.size() < AT_ONCE) {
            underway.add(who);
            return true;
        }
        waiting.put(who, later);
        return false;
    }

    /** Gives up a turn or the wait for one, if there is any. */
    void leave(Era who) {
        waiting.remove(who);
        if (underway.remove(who) && !waiting.isEmpty()) {
            Era next = waiting.keySet().iterator().next();
            underway.add(next);
            Objects.requireNonNull(waiting.remove(next)).run();
        }
    }
}
