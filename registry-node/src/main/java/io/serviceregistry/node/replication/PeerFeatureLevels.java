package io.serviceregistry.node.replication;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Queries the feature levels that other nodes support. Thread-safe, does not block. */
public interface PeerFeatureLevels {
    /** Requests the highest feature level that a node supports. The future fails if the node does not respond in time. */
    CompletableFuture<Integer> supportedLevel(String nodeId, Duration timeout);
}
