package io.serviceregistry.node.sim;

import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.Replicator;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A minimal Raft implementation for one simulated node, which models the behavior of Ratis.
 *
 * <p>Term, vote and log survive a crash. Elections start with a pre-vote, a leader without a quorum steps down, and an entry in flight
 * during a leader change may be committed or lost.
 */
final class SimRaft implements ConsensusView, Replicator {
    private static final long HEARTBEAT_NANOS = 100 * SimWorld.MILLI;
    private static final long ELECTION_MIN_MILLIS = 500;
    static final long ELECTION_MAX_MILLIS = 1_000;

    /** A proposed entry and the future for its results. */
    record Proposal(SimLogEntry entry, CompletableFuture<List<CommandResult>> results) {}

    private final SimWorld world;
    private final SimNetwork network;
    private final SimNode node;
    private final SimLeadershipTracker leadership;

    // Persistent state: this field and the next two survive a crash.
    private long term;
    private @Nullable String votedFor;
    private final List<SimLogEntry> log = new ArrayList<>();

    // Volatile state: this field and the following ones are held only in memory.
    private Role role = Role.FOLLOWER;
    private @Nullable String leaderId;
    private long readyTerm;
    private long commitIndex;
    private long appliedIndex;
    private long timerResetNanos;
    private long timeoutNanos;
    private long heartbeatAtNanos;
    private final Set<String> votes = new TreeSet<>();
    private boolean inPreVote;
    private final Map<String, Long> sendAfter = new HashMap<>();
    private final Map<String, Long> acknowledged = new HashMap<>();
    private final Map<String, Long> lastResponseNanos = new HashMap<>();
    private final Map<Long, Proposal> proposals = new HashMap<>();

    SimRaft(SimWorld world, SimNetwork network, SimNode node, SimLeadershipTracker leadership) {
        this.world = world;
        this.network = network;
        this.node = node;
        this.leadership = leadership;
    }

    /** Starts as a follower with the persistent state, with the log applied up to the snapshot index. */
    void start(long imageIndex) {
        role = Role.FOLLOWER;
        leaderId = null;
        readyTerm = 0;
        commitIndex = imageIndex;
        appliedIndex = imageIndex;
        votes.clear();
        proposals.clear();
        resetElectionTimer();
        world.after(world.between(1, 25), node, this::tick);
    }

    private void tick() {
        world.after(world.between(20, 30), node, this::tick);
        long now = world.nowNanos();
        if (role == Role.LEADER) {
            if (!hasQuorumWithin(ELECTION_MAX_MILLIS)) {
                follow(term, null);
            } else if (now - heartbeatAtNanos >= HEARTBEAT_NANOS) {
                replicate();
            }
        } else if (now - timerResetNanos > timeoutNanos && !node.isReplica() && node.isElectable()) {
            resetElectionTimer();
            role = Role.CANDIDATE;
            leaderId = null;
            requestVotes(term + 1, true);
        }
    }

    /** Returns true if a majority, including this node, has responded to an append within the given time. */
    boolean hasQuorumWithin(long millis) {
        long responsive = node.others().stream()
                .filter(other ->
                        world.nowNanos() - lastResponseNanos.getOrDefault(other.id(), 0L) < millis * SimWorld.MILLI)
                .count();
        return isMajority((int) responsive + 1);
    }

    private void requestVotes(long forTerm, boolean preVote) {
        inPreVote = preVote;
        votes.clear();
        votes.add(node.id());
        long lastIndex = lastIndex();
        long lastTerm = termAt(lastIndex);
        for (SimNode other : node.others()) {
            network.send(node, other, () -> other.raft().onVoteRequest(node, forTerm, lastIndex, lastTerm, preVote));
        }
    }

    private void onVoteRequest(SimNode candidate, long forTerm, long lastIndex, long lastTerm, boolean preVote) {
        boolean upToDate =
                lastTerm > termAt(lastIndex()) || (lastTerm == termAt(lastIndex()) && lastIndex >= lastIndex());
        boolean granted;
        if (preVote) {
            boolean hasLeader = role == Role.LEADER
                    || (leaderId != null && world.nowNanos() - timerResetNanos < ELECTION_MIN_MILLIS * SimWorld.MILLI);
            granted = forTerm > term && upToDate && !hasLeader;
        } else {
            if (forTerm > term) {
                follow(forTerm, null);
            }
            granted = forTerm == term && upToDate && (votedFor == null || votedFor.equals(candidate.id()));
            if (granted) {
                votedFor = candidate.id();
                resetElectionTimer();
            }
        }
        long mine = term;
        network.send(node, candidate, () -> candidate.raft().onVoteResponse(node, mine, forTerm, granted, preVote));
    }

    private void onVoteResponse(SimNode voter, long voterTerm, long forTerm, boolean granted, boolean preVote) {
        if (voterTerm > term) {
            follow(voterTerm, null);
        } else if (granted
                && role == Role.CANDIDATE
                && preVote == inPreVote
                && forTerm == (preVote ? term + 1 : term)) {
            votes.add(voter.id());
            if (isMajority(votes.size())) {
                win(forTerm, preVote);
            }
        }
    }

    private void win(long forTerm, boolean preVote) {
        if (preVote) {
            term = forTerm;
            votedFor = node.id();
            resetElectionTimer();
            requestVotes(term, false);
            return;
        }
        leadership.elected(node, term);
        role = Role.LEADER;
        leaderId = node.id();
        node.disturb();
        sendAfter.clear();
        acknowledged.clear();
        node.others().forEach(other -> lastResponseNanos.put(other.id(), world.nowNanos()));
        log.add(new SimLogEntry(term, lastIndex() + 1, null, world.nowNanos(), leadership.ledNanos()));
        replicate();
    }

    /** Becomes a follower, in a higher term if one is given. As in Ratis, the role changes before the term. */
    private void follow(long newTerm, @Nullable String leader) {
        if (role == Role.LEADER) {
            role = Role.FOLLOWER;
            leadership.ended(node);
            proposals
                    .values()
                    .forEach(proposal -> proposal.results()
                            .completeExceptionally(new IndeterminateOutcomeException("leadership was lost")));
            proposals.clear();
        }
        role = Role.FOLLOWER;
        if (newTerm > term) {
            term = newTerm;
            votedFor = null;
        }
        if (leader == null || !leader.equals(leaderId)) {
            node.disturb();
        }
        leaderId = leader;
    }

    /** Drops the entries proposed after the given time as if they had not been fsynced, except those covered by the snapshot. */
    void dropEntriesSince(long nanos, long snapshotIndex) {
        while (lastIndex() > snapshotIndex && log.get(log.size() - 1).proposedNanos() > nanos) {
            log.remove(log.size() - 1);
        }
    }

    /** Gives up leadership, as on an operator's request. */
    void stepDown() {
        if (role == Role.LEADER) {
            follow(term, null);
            resetElectionTimer();
        }
    }

    private void replicate() {
        heartbeatAtNanos = world.nowNanos();
        advanceCommit();
        for (SimNode other : node.others()) {
            long from = Math.min(sendAfter.getOrDefault(other.id(), lastIndex() - 1), lastIndex());
            List<SimLogEntry> entries = List.copyOf(log.subList((int) from, log.size()));
            long previousTerm = termAt(from);
            long myTerm = term;
            long committed = commitIndex;
            network.send(node, other, () -> other.raft().append(node, myTerm, from, previousTerm, entries, committed));
        }
    }

    private void append(
            SimNode leader, long leaderTerm, long from, long previousTerm, List<SimLogEntry> entries, long committed) {
        if (leaderTerm < term) {
            sendAppendResponse(leader, false, 0);
            return;
        }
        if (leaderTerm > term || role != Role.FOLLOWER || !leader.id().equals(leaderId)) {
            follow(leaderTerm, leader.id());
        }
        resetElectionTimer();
        if (from > lastIndex() || termAt(from) != previousTerm) {
            sendAppendResponse(leader, false, Math.min(from - 1, lastIndex()));
            return;
        }
        for (SimLogEntry entry : entries) {
            if (entry.index() <= lastIndex() && termAt(entry.index()) != entry.term()) {
                if (entry.index() <= commitIndex) {
                    throw node.overwritten(entry.index());
                }
                log.subList((int) entry.index() - 1, log.size()).clear();
            }
            if (entry.index() > lastIndex()) {
                log.add(entry);
            }
        }
        long matched = from + entries.size();
        commitTo(node.hooks().followerCommitIndex(committed, matched));
        world.after(
                world.between(0, 2), node, () -> sendAppendResponse(leader, true, matched)); // the duration of an fsync
    }

    /** Sends the committed entries after an index to a read replica, which takes no part in elections or commits. */
    void feed(SimNode replica, long afterIndex) {
        List<SimLogEntry> entries =
                List.copyOf(log.subList((int) Math.min(afterIndex, commitIndex), (int) commitIndex));
        long myTerm = term;
        String leader = leaderId;
        network.send(node, replica, () -> replica.raft().onFeed(myTerm, leader, entries));
    }

    private void onFeed(long sourceTerm, @Nullable String leader, List<SimLogEntry> entries) {
        if (sourceTerm >= term && leader != null) {
            follow(sourceTerm, leader);
        }
        for (SimLogEntry entry : entries) {
            if (entry.index() == lastIndex() + 1) {
                log.add(entry);
            }
        }
        commitTo(lastIndex());
    }

    private void sendAppendResponse(SimNode leader, boolean success, long index) {
        long mine = term;
        network.send(node, leader, () -> leader.raft().onAppendResponse(node, mine, success, index));
    }

    private void onAppendResponse(SimNode follower, long followerTerm, boolean success, long index) {
        if (followerTerm > term) {
            follow(followerTerm, null);
            return;
        }
        if (role != Role.LEADER || followerTerm < term) {
            return;
        }
        lastResponseNanos.put(follower.id(), world.nowNanos());
        if (success) {
            acknowledged.merge(follower.id(), index, Math::max);
            sendAfter.put(follower.id(), acknowledged.get(follower.id()));
            advanceCommit();
        } else {
            sendAfter.put(follower.id(), Math.max(0, index));
            replicate();
        }
    }

    private void advanceCommit() {
        for (long index = lastIndex(); index > commitIndex && termAt(index) == term; index--) {
            long goal = index;
            long acks = 1
                    + node.others().stream()
                            .filter(other -> acknowledged.getOrDefault(other.id(), 0L) >= goal)
                            .count();
            if (node.hooks().isCommitted((int) acks, node.others().size() + 1)) {
                commitTo(index);
                world.after(world.between(0, 1), node, this::broadcastCommit);
                return;
            }
        }
    }

    private void broadcastCommit() {
        if (role == Role.LEADER) {
            replicate();
        }
    }

    private void commitTo(long index) {
        if (index > commitIndex) {
            commitIndex = index;
            world.after(node.applyDelayNanos(), node, this::applyCommitted);
        }
    }

    private void applyCommitted() {
        while (appliedIndex < commitIndex) {
            SimLogEntry next = log.get((int) appliedIndex);
            appliedIndex++;
            Proposal proposal = proposals.remove(appliedIndex);
            node.apply(
                    next, proposal != null && proposal.entry() == next ? proposal : null, appliedIndex < commitIndex);
            if (next.entry() == null && next.term() == term && role == Role.LEADER) {
                readyTerm = term;
                leadership.ready(node, term);
            }
        }
    }

    @Override
    public CompletableFuture<List<CommandResult>> propose(LogEntry entry) {
        CompletableFuture<List<CommandResult>> results = new CompletableFuture<>();
        long decidedNanos = world.nowNanos();
        long ledNanos = leadership.ledNanos();
        long stallNanos = node.proposerStallNanos();
        if (stallNanos > 0) {
            world.after(stallNanos, node, () -> append(entry, decidedNanos, ledNanos, results));
        } else {
            append(entry, decidedNanos, ledNanos, results);
        }
        return results;
    }

    private void append(
            LogEntry entry, long decidedNanos, long ledNanos, CompletableFuture<List<CommandResult>> results) {
        if (role != Role.LEADER || world.oneIn(500)) {
            results.completeExceptionally(new NotProposedException(Reason.NOT_LEADER));
            return;
        }
        SimLogEntry logged = new SimLogEntry(term, lastIndex() + 1, entry, decidedNanos, ledNanos);
        log.add(logged);
        proposals.put(logged.index(), new Proposal(logged, results));
        replicate();
    }

    @Override
    public int sizeOf(LoggedCommand command) {
        return 100;
    }

    private void resetElectionTimer() {
        timerResetNanos = world.nowNanos();
        timeoutNanos = world.between(ELECTION_MIN_MILLIS, ELECTION_MAX_MILLIS);
    }

    private boolean isMajority(int count) {
        return count > (node.others().size() + 1) / 2;
    }

    private long lastIndex() {
        return log.size();
    }

    private long termAt(long index) {
        return index == 0 ? 0 : log.get((int) index - 1).term();
    }

    @Override
    public String nodeId() {
        return node.id();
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
        return role == Role.LEADER && readyTerm == term;
    }

    @Override
    public long readyTerm() {
        return readyTerm;
    }

    @Override
    public boolean isTrusted() {
        return node.isTrusted();
    }

    @Override
    public long commitIndex() {
        return commitIndex;
    }

    @Override
    public long appliedIndex() {
        return appliedIndex;
    }

    @Override
    public Optional<SortedSet<String>> committedVoters() {
        return node.membershipChanges() ? Optional.empty() : Optional.of(node.voters());
    }
}
