package io.serviceregistry.node.testkit;

import io.serviceregistry.node.replication.ConsensusView;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A fake view of a node's Raft state, controlled by the test. */
public final class ManualConsensus implements ConsensusView {
    private final String nodeId;
    private long term;
    private Role role = Role.FOLLOWER;
    private @Nullable String leaderId;
    private boolean ready;
    private boolean trusted = true;
    private long readyTerm;
    private long commitIndex;
    private long announcedIndex;
    private Optional<SortedSet<String>> voters;

    /** Creates a follower at term 0 with no known leader. */
    public ManualConsensus(String nodeId, String... voters) {
        this.nodeId = nodeId;
        this.voters = Optional.of(new TreeSet<>(List.of(voters)));
    }

    /** Makes this node the ready leader of a term, with an entry of that term committed. */
    public ManualConsensus becomeLeader(long newTerm) {
        becomeUnreadyLeader(newTerm);
        ready = true;
        readyTerm = newTerm;
        return this;
    }

    /** Makes this node the leader of a term, with no entry of that term committed yet. */
    public ManualConsensus becomeUnreadyLeader(long newTerm) {
        term = newTerm;
        role = Role.LEADER;
        leaderId = nodeId;
        ready = false;
        return this;
    }

    /** Makes this node a follower of the given leader, or of no known leader if that is null. */
    public ManualConsensus becomeFollower(@Nullable String leader, long newTerm) {
        term = newTerm;
        role = Role.FOLLOWER;
        leaderId = leader;
        ready = false;
        return this;
    }

    /** Changes the role to follower but leaves the term, as Ratis briefly does for a deposed leader. */
    public void stepDown() {
        role = Role.FOLLOWER;
    }

    /** Closes the Raft member, as a node does when it stops. */
    public void close() {
        role = Role.NOT_SERVING;
        leaderId = null;
    }

    public void setTerm(long newTerm) {
        term = newTerm;
    }

    public void setCommitIndex(long index) {
        commitIndex = index;
    }

    /** Sets whether this node's state is trusted or has diverged. */
    public void isTrusted(boolean now) {
        trusted = now;
    }

    /** Starts a membership change, during which there is no committed set of voters. */
    public void startMembershipChange() {
        voters = Optional.empty();
    }

    @Override
    public String nodeId() {
        return nodeId;
    }

    @Override
    public long term() {
        return term;
    }

    @Override
    public Role role() {
        return role;
    }

    @Override
    public Optional<String> leaderId() {
        return Optional.ofNullable(leaderId);
    }

    @Override
    public boolean isLeaderReady() {
        return ready && role == Role.LEADER;
    }

    @Override
    public long readyTerm() {
        return readyTerm;
    }

    @Override
    public boolean isTrusted() {
        return trusted;
    }

    @Override
    public long commitIndex() {
        return commitIndex;
    }

    @Override
    public void announceCommit(long index) {
        announcedIndex = index;
    }

    /** Returns the last index that was announced, or 0. */
    public long announcedIndex() {
        return announcedIndex;
    }

    @Override
    public long appliedIndex() {
        return commitIndex;
    }

    @Override
    public Optional<SortedSet<String>> committedVoters() {
        return voters;
    }
}
