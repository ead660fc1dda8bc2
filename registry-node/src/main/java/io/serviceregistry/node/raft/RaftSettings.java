package io.serviceregistry.node.raft;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.identity.VoterId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The settings of this node's Raft member.
 *
 * @param nodeId this node's {@link VoterId}
 * @param members the initial voters, including this node; the same on all bootstrap nodes
 * @param joins whether this node joins an existing cluster. It then starts without voters, so that it starts no election before a leader
 *     has sent it the membership.
 * @param bindHost the address that the Raft port listens on
 * @param storageDir a dedicated directory for the log and snapshots
 * @param electionTimeoutMin the lower bound of the random time without leader contact after which a follower starts an election
 * @param snapshotEntries the number of entries after which a snapshot is due
 * @param snapshotCommands the number of commands after which a snapshot is due, unless the previous one is recent
 * @param snapshotLogBytes the number of log bytes after which a snapshot is due
 * @param snapshotInterval the time after which a snapshot is due, if any entry was applied
 * @param preservedEntries the number of entries retained for lagging followers even if a snapshot covers them
 */
public record RaftSettings(
        String clusterId,
        String nodeId,
        List<ClusterMember> members,
        boolean joins,
        String bindHost,
        Path storageDir,
        Duration electionTimeoutMin,
        Duration electionTimeoutMax,
        Duration requestTimeout,
        long snapshotEntries,
        long snapshotCommands,
        long snapshotLogBytes,
        Duration snapshotInterval,
        long preservedEntries,
        long segmentBytes) {
    public RaftSettings {
        members = List.copyOf(members);
    }

    ClusterMember self() {
        return members.stream()
                .filter(member -> member.id().equals(VoterId.nodeIdOf(nodeId)))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("nodeId: " + nodeId + " (expected: one of members)"));
    }
}
