package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.cluster.ClusterEventLog;
import io.serviceregistry.node.api.cluster.ReplicaSetStatus;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.replica.AbsentLog;
import io.serviceregistry.node.replica.LogFeedFollower;
import io.serviceregistry.node.replica.VoterTracker;
import io.serviceregistry.node.replication.LocalLogReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/** The facts about a replica's feed and voters. */
record ReplicaConditions(LogFeedFollower follower, VoterTracker voters) implements RoleConditions {
    @Override
    public Optional<String> logProblem() {
        return Stream.concat(follower.problem().stream(), voters.problems().stream())
                .reduce((first, second) -> first + "; " + second);
    }

    @Override
    public boolean isAnnounced() {
        return voters.isAnnounced();
    }

    /** The time in which the voters had no quorum does not count, so that clients stay while the voters restart. */
    @Override
    public long isolatedSinceNanos(long lastBarrierNanos) {
        return lastBarrierNanos + Math.max(0, voters.noQuorumSeenNanos() - lastBarrierNanos);
    }

    @Override
    public boolean othersMayHaveQuorum(ClusterEventLog polls) {
        return voters.mayHaveQuorum();
    }

    @Override
    public void onQuorumElsewhere(ClusterEventLog polls) {
        voters.onQuorumElsewhere();
    }

    @Override
    public boolean isAlive() {
        return true;
    }

    @Override
    public boolean hasEntriesToApply() {
        return follower.isApplying();
    }

    @Override
    public boolean isInContact(String nodeId) {
        return voters.isInContact(nodeId);
    }

    @Override
    public LocalLogReader storedEntries() {
        return new AbsentLog();
    }

    @Override
    public Map<String, LinkFailure.Kind> remoteFailures() {
        return Map.of();
    }

    @Override
    public boolean isRepairing() {
        return false;
    }

    @Override
    public long snapshotIndex() {
        return 0;
    }

    @Override
    public OptionalLong slowMillis() {
        return OptionalLong.empty();
    }

    @Override
    public List<String> stalledMembers() {
        return List.of();
    }

    @Override
    public ReplicaSetStatus replicas() {
        return new ReplicaSetStatus(List.of(), 0, voters.lackedQuorumRecently());
    }

    @Override
    public boolean storesState() {
        return false;
    }
}
