package io.serviceregistry.node.raft;

import io.serviceregistry.node.identity.IdentityCheck;
import io.serviceregistry.node.raft.workaround.MemberIdTransport;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.StateVerifier;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/** Exposes this node's Raft state in Ratis: term, role, leader, indexes and voters. */
record RatisConsensusView(
        RaftServer.Division division, RatisStateMachine stateMachine, StateVerifier judge, IdentityCheck identity)
        implements ConsensusView {

    @Override
    public String nodeId() {
        return RaftPeerMapper.nodeId(division.getId());
    }

    @Override
    public long term() {
        return division.getInfo().getCurrentTerm();
    }

    @Override
    public long confirmedTerm() {
        long term = term();
        return identity.isSuspended()
                        || identity.findMissingCommit(term, Long.MAX_VALUE).isPresent()
                ? 0
                : term;
    }

    @Override
    public Role role() {
        if (!isRunning()) {
            return Role.NOT_SERVING;
        }
        return switch (division.getInfo().getCurrentRole()) {
            case LEADER -> Role.LEADER;
            case CANDIDATE -> Role.CANDIDATE;
            default -> Role.FOLLOWER;
        };
    }

    @Override
    public Optional<String> leaderId() {
        RaftPeerId leader = division.getInfo().getLeaderId();
        return leader == null || leader.toString().isEmpty()
                ? Optional.empty()
                : Optional.of(RaftPeerMapper.nodeId(leader));
    }

    @Override
    public boolean isLeaderReady() {
        return division.getInfo().isLeader() && division.getInfo().isLeaderReady();
    }

    @Override
    public long readyTerm() {
        return stateMachine.readyTerm();
    }

    @Override
    public boolean isTrusted() {
        return judge.isTrusted();
    }

    @Override
    public long commitIndex() {
        return isRunning() ? division.getRaftLog().getLastCommittedIndex() : 0;
    }

    @Override
    public void announceCommit(long index) {
        ((MemberIdTransport) division.getRaftServer().getServerRpc()).commits().announce(index);
    }

    @Override
    public long appliedIndex() {
        return isRunning() ? division.getInfo().getLastAppliedIndex() : 0;
    }

    @Override
    public Optional<SortedSet<String>> committedVoters() {
        RaftConfiguration configuration = division.getRaftConf();
        if (!configuration.getPreviousPeers().isEmpty() || configuration.getLogEntryIndex() > commitIndex()) {
            return Optional.empty();
        }
        SortedSet<String> voters = new TreeSet<>();
        configuration.getCurrentPeers().forEach(peer -> voters.add(RaftPeerMapper.nodeId(peer.getId())));
        return Optional.of(voters);
    }

    /** Returns whether the member is running. If not, the log may still be loading or may have failed to load. */
    private boolean isRunning() {
        return division.getInfo().getLifeCycleState().isRunning();
    }
}
