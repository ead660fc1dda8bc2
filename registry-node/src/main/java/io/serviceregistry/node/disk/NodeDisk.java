package io.serviceregistry.node.disk;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The Raft operations that {@link DiskWatch} needs to observe a node's disk and to transfer leadership. Thread-safe. */
public interface NodeDisk {
    /**
     * Returns the counters of started and completed disk writes. May block for as long as the disk does.
     *
     * @throws IllegalStateException if the log is not open
     */
    DiskProgress progress();

    /**
     * Returns the log index that each follower has acknowledged as durable, or an empty map if this node is not the leader. Does not block.
     */
    Map<String, Long> acknowledged();

    /**
     * Transfers leadership to a follower. May block for as long as the disk does.
     *
     * @return a future that completes when the follower is the leader, or exceptionally after a timeout
     */
    CompletableFuture<Void> handOver(String follower);
}
