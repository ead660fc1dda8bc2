package io.serviceregistry.node.peer;

import io.serviceregistry.node.replication.PeerTransport.ReadIndexResult;
import java.util.concurrent.CompletableFuture;

/** Handles the read index requests of followers on the leader, for linearizable reads. Thread-safe and non-blocking. */
public interface ReadIndexProvider {
    /** Returns the read index for a follower. The follower must have read {@code term} after the last of its pending reads arrived. */
    CompletableFuture<ReadIndexResult> readIndex(String callerNodeId, long term);
}
