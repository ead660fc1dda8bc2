package io.serviceregistry.node.raft.workaround.election;

import io.serviceregistry.node.raft.storage.TermAndVoteFile;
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
 * Prevents this node from voting, for another node or for itself, while entries of an earlier term are being appended to its log.
 *
 * <p><b>Why it is needed.</b> Ratis 3.3.1 checks the term of a leader's entries under the division lock, releases the lock, and then
 * appends them ({@code RaftServerImpl.appendEntriesAsync}). In between, the node may vote in a higher term based on a log that lacks the
 * entries, then append them and acknowledge them to the former leader. That leader counts a majority and acknowledges the write, and the
 * new leader, elected without it, overwrites it. If the new leader is this node, the old entries truncate entries that it has acknowledged
 * since.
 *
 * <p><b>Why it is sufficient.</b> A write is lost only if some node acknowledged its entry in term T, and helped to elect a leader of a
 * later term based on a log without it. One lock covers each append with entries, each vote request, each request to start an election and
 * each snapshot chunk, from the term check until the entry is in the in-memory log, where log comparisons see it. (The entry need not be on
 * disk yet, because it is not acknowledged until it is; see {@code UnsyncedAckGuard}.) Every vote of this node synchronizes on that lock:
 *
 * <ul>
 *   <li><b>For another node</b>: the vote request raises the term and compares the logs under the lock. Appends that held the lock earlier
 *       are in the log, and later ones are rejected.
 *   <li><b>For itself</b>: whether Ratis' timer, a leadership transfer or {@link FastElectionTrigger} made the node a candidate, Ratis raises
 *       the term, persists the vote, and only then reads the configuration and the last log entry for its vote requests
 *       ({@code ServerState.initElection}, {@code LeaderElection.askForVotes}). {@link TermAndVoteFile} waits for the lock ({@link #awaitAppends})
 *       before it persists that vote. By then, entries that were checked before the term rose are in the log, and the configuration of a
 *       received snapshot is in effect. Later ones are rejected.
 * </ul>
 *
 * <p>A candidate that learns of a leader or of a later candidate steps down and stops waiting, because its vote can no longer elect it.
 * Ratis' follower timer starts no election while an append is outstanding ({@code FollowerState.outstandingOp}); this helps, but safety
 * does not depend on it. A leader appends its own entries under the division lock, which votes also require.
 *
 * <p>A later leader's entries or snapshot cannot interleave either, so an old append cannot truncate them. That leader's heartbeats could
 * advance the commit index over entries that the old append then truncates, so a heartbeat also acquires the lock if its term is higher
 * than that of the most recent entries. Other heartbeats bypass the lock, and so do pre-votes, which are not binding.
 *
 * <p><b>Why it does not block for long.</b> Waiters run on gRPC's unbounded pool, one thread per call, or on a thread created for an
 * election, and heartbeats use a separate call ({@code heartbeat.channel}). So waiters occupy no thread that the lock owner needs. The lock
 * order is this lock, then the division lock, so a thread that holds the division lock must not wait here. Ratis holds it when it starts a
 * forced election, which is why an in-process call to do so is wrapped in {@link #runExclusively}. The lock owner may wait for the division lock,
 * for the node's previous role to shut down, and for space in the log writer's queue, which needs neither lock. The previous role may be a
 * candidate that waits here; it stops waiting because it is no longer a candidate. A candidacy that shuts down may wait for the response of
 * another node that waits here in turn; Ratis bounds that by the election timeout. This lock is separate from the division lock, which the
 * threads of a previous role need in order to exit. It is fair, so that a stream of entries cannot starve a vote.
 *
 * <p><b>Assumptions</b> to verify for each new Ratis version: the behaviour of its handlers and the order of a candidate's steps as
 * described above, and that all messages between nodes go through gRPC. This class does not protect against a lost vote or a missing fsync.
 *
 * <p>One instance per node. Thread-safe.
 */
public final class AppendVoteOrderGuard implements ServerInterceptor {
    private static final long POLL_MILLIS = 10; // how often a waiter checks whether to keep waiting

    private final ReentrantLock lock;

    /** The leader's term in the most recent append with entries. Written under the lock. */
    private volatile long entriesTerm;

    public AppendVoteOrderGuard() {
        this(new ReentrantLock(true));
    }

    /**
     * @param lock a fair lock
     */
    public AppendVoteOrderGuard(ReentrantLock lock) {
        this.lock = lock;
    }

    /** Returns the guard in a list of interceptors, or a new, uninstalled guard if the list has none. */
    public static AppendVoteOrderGuard findIn(List<? extends ServerInterceptor> interceptors) {
        return interceptors.stream()
                .filter(AppendVoteOrderGuard.class::isInstance)
                .map(AppendVoteOrderGuard.class::cast)
                .findFirst()
                .orElseGet(AppendVoteOrderGuard::new);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            private boolean bypassesLock;

            // Ratis handles a streamed message when it arrives, and a unary one at the half-close, so both take the
            // lock.
            @Override
            public void onMessage(Q message) {
                bypassesLock = bypassesLock(message);
                handle(() -> {
                    recordEntriesTerm(message);
                    super.onMessage(message);
                });
            }

            @Override
            public void onHalfClose() {
                handle(super::onHalfClose);
            }

            private void handle(Runnable handler) {
                if (bypassesLock) {
                    handler.run();
                } else {
                    runExclusively(handler);
                }
            }
        };
    }

    /** Runs an action that may make this node a candidate or change its log, under the guard's lock. */
    public void runExclusively(Runnable action) {
        lock.lock();
        try {
            action.run();
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits until no entry is between its term check and its append to the log. Must be called after the node's term was raised, and
     * without the division lock unless inside {@link #runExclusively}.
     *
     * @param keepWaiting polled during the wait; returning false abandons the wait
     * @return false if the wait was abandoned
     */
    public boolean awaitAppends(BooleanSupplier keepWaiting) {
        boolean interrupted = false;
        boolean acquired = false;
        while (!acquired && keepWaiting.getAsBoolean()) {
            try {
                acquired = lock.tryLock(POLL_MILLIS, TimeUnit.MILLISECONDS);
            } catch (InterruptedException e) {
                interrupted = true; // keep waiting: the safety of a write depends on it
            }
        }
        if (acquired) {
            lock.unlock();
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return acquired;
    }

    private boolean bypassesLock(Object message) {
        if (message instanceof AppendEntriesRequestProto append) {
            return append.getEntriesCount() == 0 && append.getLeaderTerm() <= entriesTerm;
        }
        return message instanceof RequestVoteRequestProto vote && vote.getPreVote();
    }

    private void recordEntriesTerm(Object message) {
        if (message instanceof AppendEntriesRequestProto append && append.getEntriesCount() > 0) {
            entriesTerm = append.getLeaderTerm();
        }
    }
}
