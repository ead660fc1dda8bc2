package io.serviceregistry.client;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The header of a response: identifies the responding node and the version of the registry state that the response reflects.
 *
 * @param clusterId the id of the cluster
 * @param nodeId the id of the responding node
 * @param role the Raft role of that node when it responded
 * @param leaderId the id of the leader, or empty if the node knew of none
 * @param leaderAddress the leader's client address as "host:port", or empty if unknown
 * @param revision the revision that was read; for a write, the revision immediately after it
 * @param logIndex the Raft log index of the state that was read; for a write, the index of its log entry
 * @param commandIndex for a write, the zero-based position of the command in its log entry
 * @param registryTimeMillis the registry time (the cluster's replicated clock) of the state that was read
 * @param age the maximum staleness of a {@code LOCAL} read, or 100 years if {@link #isAgeUnknown}; null for other reads
 */
public record AnswerHeader(
        String clusterId,
        String nodeId,
        NodeRole role,
        String leaderId,
        String leaderAddress,
        long revision,
        long logIndex,
        int commandIndex,
        long registryTimeMillis,
        @Nullable Duration age) {

    private static final Duration UNKNOWN_AGE = Duration.ofMillis(3_155_760_000_000L);

    public AnswerHeader {
        Objects.requireNonNull(clusterId, "clusterId");
        Objects.requireNonNull(nodeId, "nodeId");
        Objects.requireNonNull(role, "role");
        Objects.requireNonNull(leaderId, "leaderId");
        Objects.requireNonNull(leaderAddress, "leaderAddress");
    }

    /** Returns true if the node has restarted and has not reached a majority or the remote since, so that the response may be of any age. */
    public boolean isAgeUnknown() {
        return UNKNOWN_AGE.equals(age);
    }
}
