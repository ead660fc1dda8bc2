package io.serviceregistry.node.raft;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/**
 * Keeps this node from voting, for another or for itself, while entries of an earlier term are on their way into its log.
 *
 * <p><b>Why it is needed.</b> Ratis 3.3.0 checks the term of a leader's entries under the lock of its division, lets go of the
 * lock, and then appends ({@code RaftServerImpl.appendEntriesAsync}). In between, the node may help to elect a leader of a higher
 * term by a log that does not hold the entries yet, then append them, and acknowledge them to the former leader. That one counts
 * a majority and acknowledges the write; the new leader, elected without it, overwrites it. And if the new leader is this node, the
 * old entries cut off its own log what it has acknowledged since.
 *
 * <p><b>Why it is enough.</b> A write is lost only if some node acknowledged its entry in term T and helped to elect a leader of a
 * later term by a log without it. One lock stands around each message that carries entries, each vote, each order to start an
 * election and each chunk of a snapshot: from the check of the term to the place in the log in memory, where whoever compares logs
 * finds the entry. (That it is not on the disk yet does no harm: it is acknowledged only when it is: {@link UnforcedEntries}.)
 * Every vote that this node gives takes part in that lock:
 *
 * <ul>
 *   <li><b>For another</b>: the vote is such a message. It raises the term and compares the logs within the lock. Entries that had
 *       it before are in the log; those that get it later are refused.
 *   <li><b>For itself</b>: whatever made the node a candidate, be it Ratis' timer, the order of a leader that hands over, or
 *       {@link PromptElection}, Ratis raises the term, then writes the vote, and only then reads its configuration and the end of its
 *       log, by which it asks the others ({@code ServerState.initElection}, {@code LeaderElection.askForVotes}). {@link VoteFile} writes
 *       that vote, and before it does, it has waited here ({@link #awaitEntries}). Entries that were checked before the term rose are in
 *       the log by then, and so is the configuration that came with a snapshot; later ones are refused.
 * </ul>
 *
 * A candidate that hears of a leader or of a later candidate is one no more: it does not wait any longer, as what it still writes
 * elects nobody. That a follower's timer calls no election while an append is outstanding ({@code FollowerState.outstandingOp}) is
 * of use, and nothing rests on it. A leader appends its own entries under the division's lock, as votes do.
 *
 * <p>A later leader's entries or snapshot cannot get between either, and so an old append cannot cut off what a later leader
 * has written. Its heartbeats could raise the commit index in between, over entries that the old append then cuts off: so a
 * heartbeat of a higher term than that of the entries that came last waits for them. Other heartbeats pass freely, and so do
 * pre-votes, which promise nothing.
 *
 * <p><b>Why it does not block for long.</b> Who waits here waits in a thread of gRPC's unbounded pool, one for each call, or in one
 * that was made for an election; heartbeats have a call of their own ({@code heartbeat.channel}): no thread that the holder needs is
 * taken away. The order of locks is this one, then the division's. So nobody may wait here who has the division's: Ratis has it when it
 * starts an election by order, which is why {@link #inOrder} is around such a call within the process. The holder waits for the lock
 * of the division, for the end of the node's own former role, and for room in the queue of the log's writer, which needs neither
 * lock. That former role may be a candidate which waits here: it is one no more, and goes. An ending candidacy may wait for the answer
 * of another node that waits here in turn; Ratis bounds that by the election timeout. The lock is not the division's own, which the
 * threads of a former role need in order to end, and it is fair, so that a stream of entries does not starve a vote.
 *
 * <p><b>What it rests on</b>, to be checked again with each version of Ratis: what is said above of its handlers and of the order in
 * which a candidate does things, and that all messages between nodes come through gRPC. It mends neither a vote that the disk forgets
 * nor an fsync that did not happen.
 *
 * <p>One for each node. Thread-safe.
 */
final class TermOrderGuard implements ServerInterceptor {
    private static final long LOOK_MILLIS = 10; // whether it is still worth waiting

    private final ReentrantLock lock;

    /** The leader's term of the entries that came in last; written by the holder of the lock. */
    private volatile long entriesTerm;

    TermOrderGuard() {
        this(new ReentrantLock(true));
    }

    /** @param lock a fair one */
    TermOrderGuard(ReentrantLock lock) {
        this.lock = lock;
    }

    /** The one of these that stands before a member; a member without a guard has one that nothing ever holds. */
    static TermOrderGuard among(List<? extends ServerInterceptor> interceptors) {
        return interceptors.stream()
                .filter(TermOrderGuard.class::isInstance)
                .map(TermOrderGuard.class::cast)
                .findFirst()
                .orElseGet(TermOrderGuard::new);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean passesFreely;

            // A streamed message is handled when it arrives, a single one when the caller has said that it was all.
            @Override
            public void onMessage(Q message) {
                passesFreely = passesFreely(message);
                handle(() -> {
                    noteTermOfEntries(message);
                    super.onMessage(message);
                });
            }

            @Override
            public void onHalfClose() {
                handle(super::onHalfClose);
            }

            private void handle(Runnable handler) {
                if (passesFreely) {
                    handler.run();
                } else {
                    inOrder(handler);
                }
            }
        };
    }

    /** Runs what may make this node a candidate, or change its log, when nothing else does. */
    void inOrder(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until no entry is between the check of its term and its place in the log. To be called with the node's new term in force,
     * and without the division's lock, unless within {@link #inOrder}.
     *
     * @param isWanted asked again and again: false ends the wait
     * @return false when it was no longer wanted
     */
    boolean awaitEntries(BooleanSupplier isWanted) {
        boolean interrupted = false;
        boolean passed = false;
        while (!passed && isWanted.getAsBoolean()) {
            try {
                passed = lock.tryLock(LOOK_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                interrupted = true; // an interrupt ends no wait that a write depends on
            }
        }
        if (passed) {
            lock.unlock();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return passed;
    }

    private boolean passesFreely(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            return append.getEntriesCount() == 0 && append.getLeaderTerm() <= entriesTerm;
        }
        return message instanceof RequestVoteRequestProto vote && vote.getPreVote();
    }

    private void noteTermOfEntries(Object message) {
        if (message instanceof AppendEntriesRequestProto append && append.getEntriesCount() > 0) {
            entriesTerm = append.getLeaderTerm();
        }
    }
}
