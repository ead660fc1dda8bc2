package io.serviceregistry.node.api.cluster;

import io.serviceregistry.proto.v1.StatusResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Fetches the status of other nodes. Thread-safe and non-blocking. */
public interface PeerStatusSource {
    /** Requests the status of a node. The future fails if the node does not respond within the timeout. */
    CompletableFuture<StatusResponse> statusOf(String nodeId, Duration timeout);
}
