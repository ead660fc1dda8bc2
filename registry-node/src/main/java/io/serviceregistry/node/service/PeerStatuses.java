package io.serviceregistry.node.service;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Fetches the status of other nodes. Thread-safe and non-blocking. */
public interface PeerStatuses {
    /** Requests the status of a node. The future fails if the node does not respond within the timeout. */
    CompletableFuture<NodeStatus> statusOf(String nodeId, Duration timeout);
}
