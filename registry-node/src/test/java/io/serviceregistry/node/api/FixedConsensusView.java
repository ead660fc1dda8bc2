package io.serviceregistry.node.api;

import io.serviceregistry.node.replication.ConsensusView;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/** A stub of a node's Raft state with a fixed role, leader and term. */
public record FixedConsensusView(String nodeId, Role role, Optional<String> leaderId, long term)
        implements ConsensusView {
    /** Returns the Raft state of a node that is the leader in term 7. */
    public static FixedConsensusView leader(String nodeId) {
        return new FixedConsensusView(nodeId, Role.LEADER, Optional.of(nodeId), 7);
    }

    @Override
    public boolean isLeaderReady() {
        return role == Role.LEADER;
    }

    @Override
    public long readyTerm() {
        return isLeaderReady() ? term : 0;
    }

    @Override
    public boolean isTrusted() {
        return true;
    }

    @Override
    public long commitIndex() {
        return 42;
    }

    @Override
    public long appliedIndex() {
        return 42;
    }

    @Override
    public Optional<SortedSet<String>> committedVoters() {
        return Optional.of(new TreeSet<>(java.util.Set.of(nodeId)));
    }
}
