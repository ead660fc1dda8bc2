package io.serviceregistry.node.raft.workaround;

import java.util.HashMap;
import java.util.Map;

/**
 * Measures how far followers have caught up with this node as their leader. A new leader whose majority includes a follower behind a slow
 * link commits nothing for a long time, and the {@code RaftWatchdog} must not consider it stuck. Thread-safe.
 */
public final class ReplicationProgress {
    /** Highest match index of each follower across all terms. Acknowledging the same entries again after an election is not progress. */
    private final Map<String, Long> highestMatchIndex = new HashMap<>();

    private long chunks;

    synchronized void chunkAcknowledged() {
        chunks++;
    }

    /** Returns a number that grows whenever a follower acknowledges a new entry or a chunk of a snapshot. */
    public synchronized long measure(Map<String, Long> matchIndexes) {
        matchIndexes.forEach((follower, index) -> highestMatchIndex.merge(follower, index + 1, Math::max));
        return chunks
                + highestMatchIndex.values().stream().mapToLong(Long::longValue).sum();
    }
}
