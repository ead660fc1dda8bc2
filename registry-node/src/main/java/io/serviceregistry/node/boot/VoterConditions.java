package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.cluster.ClusterEventLog;
import io.serviceregistry.node.api.cluster.ReplicaSetStatus;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.raft.RatisNode;
import io.serviceregistry.node.replica.source.ReplicaDirectory;
import io.serviceregistry.node.replication.LocalLogReader;
import io.serviceregistry.node.storage.disk.DiskMonitor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The facts about a voter's Raft member and disk. */
record VoterConditions(RatisNode raft, DiskMonitor diskMonitor, HomeConfirmationTask homes, ReplicaDirectory directory)
        implements RoleConditions {
    @Override
    public boolean isAlive() {
        return raft.isAlive();
    }

    @Override
    public boolean hasEntriesToApply() {
        return raft.hasEntriesToApply();
    }

    @Override
    public boolean isInContact(String nodeId) {
        return raft.isInContact(nodeId);
    }

    @Override
    public LocalLogReader storedEntries() {
        return raft.storedEntries();
    }

    @Override
    public Optional<String> logProblem() {
        return raft.startupProgress();
    }

    @Override
    public Map<String, LinkFailure.Kind> remoteFailures() {
        return homes.failures();
    }

    @Override
    public boolean isRepairing() {
        return raft.isRepairing();
    }

    @Override
    public long snapshotIndex() {
        return raft.snapshotIndex();
    }

    @Override
    public OptionalLong slowMillis() {
        return diskMonitor.slowMillis();
    }

    @Override
    public List<String> stalledMembers() {
        return raft.stalledMembers();
    }

    @Override
    public ReplicaSetStatus replicas() {
        return directory.status();
    }

    @Override
    public boolean othersMayHaveQuorum(ClusterEventLog polls) {
        return polls.othersMayHaveQuorum();
    }

    @Override
    public void onQuorumElsewhere(ClusterEventLog polls) {
        polls.onQuorumElsewhere();
    }

    @Override
    public boolean storesState() {
        return true;
    }
}
