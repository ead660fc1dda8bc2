package io.serviceregistry.node.storage.disk;

import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The Raft operations that {@link DiskMonitor} needs to observe a node's disk and to transfer leadership. Thread-safe. */
public interface MonitoredDisk {
    /** Returns the write counters, or throws {@link IllegalStateException} if the log is not open. May block as long as the disk does. */
    DiskProgress progress();

    /**
     * Returns the log index that each follower has acknowledged as durable, or an empty map if this node is not the leader. Does not block.
     */
    Map<String, Long> followerIndexes();

    /**
     * Transfers leadership to a follower. May block for as long as the disk does.
     *
     * @return a future that completes when the follower is the leader, or exceptionally after a timeout
     */
    CompletableFuture<Void> transferLeadership(String follower);
}
