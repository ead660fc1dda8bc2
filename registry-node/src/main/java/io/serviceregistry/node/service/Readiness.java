package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Rights;
import java.util.Optional;

/** Port to whether this node's view can be answered from. Thread-safe, does not block. */
public interface Readiness {
    /**
     * Why this node rejects requests, for people; empty when it accepts them. A node that has not caught up since
     * it started has such a reason. Not knowing a leader is none: a LOCAL read is
     * answered without one.
     */
    Optional<String> notReadyReason();

    /** Returns true if the node is not ready, but serves callers that accept data of unknown age. */
    boolean servesStaleReads();

    /** Returns true if the node has not caught up, and an entry in its log may reduce these permissions. */
    boolean mayBeRevoked(Rights rights);

    /** How this node's state differs from that of the majority, for people; empty while it counts as right. */
    Optional<String> divergence();
}
