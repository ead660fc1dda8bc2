package io.serviceregistry.node.replication;

import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.replication.Peers.ReadIndexAnswer;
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
 * The leader's part of a linearizable read: how far was the log committed when the read arrived, and does a majority still
 * follow me? Thread-safe.
 *
 * <p>Why the answer is safe. A write acknowledged before the read arrived was committed by the leader of some term T'. If T'
 * is not above the caller's term T, this node leads T with an entry of its own term committed, so the write is at or below
 * its commit index. If T' is above T, its leader was elected by a majority that had moved to T' before the read arrived; but
 * a majority of this leader's committed voters, each asked after the read arrived, is still at T: two majorities of one
 * set of voters meet, and terms never go back. No clock is involved.
 *
 * <p>The quorum is counted over this leader's own committed voters: a lagging follower may believe in a smaller, older
 * set. While the membership changes no single majority proves anything, and the log decides.
 *
 * <p>It first asks only as many voters as the majority needs, preferring those that confirmed last. It asks all others after a failure, or
 * after {@link #ASK_ALL_AFTER}.
 */
public final class ReadIndexLeader {
    /** The most that a voter that has stopped responding adds to a read. Later reads prefer another voter. */
    static final Duration ASK_ALL_AFTER = Duration.ofMillis(10);

    private final ConsensusView consensus;
    private final Peers peers;
    private final Duration timeout;
    private final Deadlines deadlines;
    private volatile List<String> preferred = List.of();

    /** Asks other voters through {@code peers}, each for {@code timeout} at most. */
    public ReadIndexLeader(
            ConsensusView consensus, Peers peers, Duration timeout, Clock clock, ScheduledExecutorService timer) {
        this.consensus = consensus;
        this.peers = peers;
        this.timeout = timeout;
        this.deadlines = new Deadlines(clock, timer);
    }

    /**
     * Answers a caller whose last read arrived before it took {@code term}.
     *
     * @param callerId the node that asks; its own term counts as its vote, if it is a voter
     */
    public CompletableFuture<ReadIndexAnswer> readIndex(String callerId, long term) {
        if (!leads(term)) {
            return CompletableFuture.completedFuture(new ReadIndexAnswer.Retry());
        }
        Optional<SortedSet<String>> committed = consensus.committedVoters();
        if (committed.isEmpty()) {
            return CompletableFuture.completedFuture(new ReadIndexAnswer.UseLogBarrier());
        }
        ReadIndexAnswer answer = new ReadIndexAnswer.Index(consensus.commitIndex());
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
                ? CompletableFuture.completedFuture(answer)
                : new Confirmation(others, missing, term, answer).start();
    }

    /** The role is looked at between two looks at the term: a deposed leader changes its role first. */
    private boolean leads(long term) {
        return consensus.term() == term
                && consensus.role() == Role.LEADER
                && consensus.isLeaderReady()
                && consensus.isTrusted()
                && consensus.readyTerm() == term
                && consensus.term() == term;
    }

    /** Collects the terms of {@code needed} other voters. Each voter is asked at most once. */
    private final class Confirmation {
        private final List<String> voters;
        private final int needed;
        private final long term;
        private final ReadIndexAnswer answer;
        private final CompletableFuture<ReadIndexAnswer> done = new CompletableFuture<>();
        private final AtomicBoolean askedAll = new AtomicBoolean();

        // Guarded by this.
        private final List<String> confirmed = new ArrayList<>();
        private int failed;

        Confirmation(List<String> voters, int needed, long term, ReadIndexAnswer answer) {
            this.voters = voters;
            this.needed = needed;
            this.term = term;
            this.answer = answer;
        }

        CompletableFuture<ReadIndexAnswer> start() {
            voters.subList(0, needed).forEach(this::ask);
            if (voters.size() > needed) {
                deadlines.add(done, ASK_ALL_AFTER, this::askAll);
            }
            return done;
        }

        private void askAll() {
            if (!done.isDone() && askedAll.compareAndSet(false, true)) {
                voters.subList(needed, voters.size()).forEach(this::ask);
            }
        }

        private void ask(String voter) {
            var unused = peers.currentTerm(voter, timeout).whenComplete((otherTerm, failure) -> {
                if (failure == null && otherTerm == term) {
                    if (completesMajority(voter)) {
                        done.complete(answer);
                    }
                } else if (rulesOutMajority()) {
                    done.complete(new ReadIndexAnswer.Retry());
                } else {
                    askAll();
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
