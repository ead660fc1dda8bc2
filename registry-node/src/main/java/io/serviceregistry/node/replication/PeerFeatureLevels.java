package io.serviceregistry.node.replication;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Queries the feature levels that other nodes support. Thread-safe, does not block. */
public interface PeerFeatureLevels {
    /** Requests the feature levels that a node accepts. The future fails if the node does not respond in time. */
    CompletableFuture<FeatureLevelSupport> levelSupport(String nodeId, Duration timeout);
}
