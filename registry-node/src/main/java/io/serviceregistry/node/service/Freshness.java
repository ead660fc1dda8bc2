package io.serviceregistry.node.service;

import java.util.OptionalLong;

/** Port to how old this node's view may be. Thread-safe, does not block. */
public interface Freshness {
    /**
     * The age of a state that no majority has confirmed since the node started: 100 years. It is a number so that released clients,
     * which show an absent age as fresh, treat it as stale. It does not overflow in nanoseconds, to which Consul's clients convert it.
     */
    long UNKNOWN_AGE_MILLIS = 3_155_760_000_000L;

    /**
     * The time since the start of the last read barrier that succeeded here, in milliseconds: whatever was acknowledged
     * anywhere before that start, the current view reflects. {@link #UNKNOWN_AGE_MILLIS} before the first.
     */
    OptionalLong ageMillis();
}
