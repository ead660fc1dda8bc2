package io.serviceregistry.node.replication.read;

import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.replication.DeadlineTracker;
import io.serviceregistry.node.replication.PeerTransport;
import io.serviceregistry.node.replication.PeerTransport.ReadIndexResult;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The leader's side of the Raft ReadIndex protocol: returns the commit index once a majority has confirmed the leader's term. Thread-safe.
 *
 * <p>Safety does not depend on clocks. A write acknowledged before the read arrived was committed by the leader of some term T'. If T' is
 * at most the caller's term T, the write is at or below this node's commit index, because this node leads T and has committed an entry of
 * T. If T' were above T, a majority would have moved to T' before the read arrived. But a majority of the committed voters, each queried
 * after the read arrived, is still at T; majorities intersect, and terms never decrease.
 *
 * <p>The quorum is counted over the leader's committed voters, because a lagging follower may know an older, smaller set. During a
 * membership change no single majority is a quorum, so the caller must write a barrier to the log instead.
 *
 * <p>At first only as many voters are queried as the majority needs, preferring those that confirmed last. All others are queried after a
 * failure, or after {@link #BROADCAST_DELAY}.
 */
public final class ReadIndexHandler {
    /**
     * Delay before the remaining voters are queried, and so the most that an unresponsive voter adds to a read. Later reads prefer another
     * voter.
     */
    static final Duration BROADCAST_DELAY = Duration.ofMillis(10);

    private final ConsensusView consensus;
    private final PeerTransport peers;
    private final Duration timeout;
    private final DeadlineTracker deadlines;
    private volatile List<String> preferred = List.of();

    /**
     * @param timeout the timeout of each request for another voter's term
     */
    public ReadIndexHandler(
            ConsensusView consensus,
            PeerTransport peers,
            Duration timeout,
            Clock clock,
            ScheduledExecutorService timer) {
        this.consensus = consensus;
        this.peers = peers;
        this.timeout = timeout;
        this.deadlines = new DeadlineTracker(clock, timer);
    }

    /**
     * Returns the read index for a caller. The caller must have read {@code term} after the last of its reads arrived.
     *
     * @param callerId the requesting node; if it is a voter, its request counts as its confirmation of the term
     */
    public CompletableFuture<ReadIndexResult> readIndex(String callerId, long term) {
        if (!isLeaderOf(term)) {
            return CompletableFuture.completedFuture(new ReadIndexResult.Retry());
        }
        Optional<SortedSet<String>> committed = consensus.committedVoters();
        if (committed.isEmpty()) {
            return CompletableFuture.completedFuture(new ReadIndexResult.UseLogBarrier());
        }
        long index = consensus.commitIndex();
        if (!callerId.equals(consensus.nodeId())) {
            consensus.announceCommit(index);
        }
        ReadIndexResult result = new ReadIndexResult.Index(index);
        SortedSet<String> voters = committed.get();
        List<String> first = preferred;
        List<String> others = new ArrayList<>(voters.size());
        for (String voter : voters) {
            if (!voter.equals(consensus.nodeId()) && !voter.equals(callerId)) {
                others.add(first.contains(voter) ? 0 : others.size(), voter);
            }
        }
        int missing = voters.size() / 2 + 1 - (voters.size() - others.size());
        return missing <= 0
                ? CompletableFuture.completedFuture(result)
                : new QuorumCheck(others, missing, term, result).start();
    }

    /**
     * Returns true if this node is the ready, trusted leader of the term. Reads the role between two reads of the term, because a deposed
     * leader changes its role first.
     */
    private boolean isLeaderOf(long term) {
        return consensus.term() == term
                && consensus.role() == Role.LEADER
                && consensus.isLeaderReady()
                && consensus.isTrusted()
                && consensus.readyTerm() == term
                && consensus.confirmedTerm() == term;
    }

    /** Collects confirmations of the term from {@code needed} other voters. Each voter is queried at most once. */
    private final class QuorumCheck {
        private final List<String> voters;
        private final int needed;
        private final long term;
        private final ReadIndexResult result;
        private final CompletableFuture<ReadIndexResult> done = new CompletableFuture<>();
        private final AtomicBoolean broadcasted = new AtomicBoolean();

        // Guarded by this.
        private final List<String> confirmed = new ArrayList<>();
        private int failed;

        QuorumCheck(List<String> voters, int needed, long term, ReadIndexResult result) {
            this.voters = voters;
            this.needed = needed;
            this.term = term;
            this.result = result;
        }

        CompletableFuture<ReadIndexResult> start() {
            voters.subList(0, needed).forEach(this::requestTerm);
            if (voters.size() > needed) {
                deadlines.add(done, BROADCAST_DELAY, this::broadcast);
            }
            return done;
        }

        private void broadcast() {
            if (!done.isDone() && broadcasted.compareAndSet(false, true)) {
                voters.subList(needed, voters.size()).forEach(this::requestTerm);
            }
        }

        private void requestTerm(String voter) {
            var unused = peers.currentTerm(voter, timeout).whenComplete((otherTerm, failure) -> {
                if (failure == null && otherTerm == term) {
                    if (completesMajority(voter)) {
                        done.complete(result);
                    }
                } else if (rulesOutMajority()) {
                    done.complete(new ReadIndexResult.Retry());
                } else {
                    broadcast();
                }
            });
        }

        private synchronized boolean completesMajority(String voter) {
            confirmed.add(voter);
            if (confirmed.size() != needed) {
                return false;
            }
            preferred = List.copyOf(confirmed);
            return true;
        }

        private synchronized boolean rulesOutMajority() {
            return voters.size() - ++failed < needed;
        }
    }
}
