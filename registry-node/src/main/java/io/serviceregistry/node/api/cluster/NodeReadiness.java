package io.serviceregistry.node.api.cluster;

import io.serviceregistry.node.core.access.Permissions;
import java.util.Optional;

/** Reports whether this node can serve requests from its view. Thread-safe and non-blocking. */
public interface NodeReadiness {
    /**
     * Returns a human-readable reason why this node rejects requests, such as not having caught up since its start, or empty if it is
     * ready. An unknown leader is no such reason, because LOCAL reads need no leader.
     */
    Optional<String> notReadyReason();

    /** Returns true if the node is not ready, but serves callers that accept data of unknown age. */
    boolean servesStaleReads();

    /** Returns true if the node has not caught up, and an entry in its log may reduce these permissions. */
    boolean mayBeRevoked(Permissions rights);

    /** Returns a human-readable description of how this node's state diverges from the majority, or empty if no divergence is known. */
    Optional<String> divergence();
}
