package io.serviceregistry.node.api.cluster;

import java.util.OptionalLong;

/** Reports how stale this node's catalog view may be. Thread-safe and non-blocking. */
public interface ViewFreshness {
    /**
     * The age of a state that no majority has confirmed since the node started: 100 years. It is a number so that released clients,
     * which show an absent age as fresh, treat it as stale. It does not overflow in nanoseconds, to which Consul's clients convert it.
     */
    long UNKNOWN_AGE_MILLIS = 3_155_760_000_000L;

    /**
     * Returns the milliseconds since the start of the last successful read barrier on this node, or {@link #UNKNOWN_AGE_MILLIS} if there
     * was none. The current view reflects every write that was acknowledged before that barrier started.
     */
    OptionalLong ageMillis();
}
