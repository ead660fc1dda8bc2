package io.serviceregistry.node.raft;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Controls whether this node may start elections, which it may by default. Thread-safe, never blocks.
 *
 * <p>An ineligible node still votes, follows and replicates. If it is the leader it stays the leader, so the caller must transfer
 * leadership. The setting does not survive a restart.
 *
 * <p>Ratis is updated asynchronously, with retries, because it rejects the request while it starts. If the election timeout expires while
 * elections are paused, the node has the candidate role but requests no votes until it receives a message from a leader or from a candidate
 * of a later term. Making it eligible again does not start an election. If all nodes of a cluster reach that state, one of them must be
 * restarted.
 */
final class Candidacy {
    static final long TELL_AGAIN_MILLIS = 200;

    private final Function<Boolean, CompletableFuture<?>> tellRatis;
    private final ScheduledExecutorService timer;
    private boolean objected;
    private boolean paused;
    private boolean telling;

    /**
     * Creates an instance for a node that is eligible for election.
     *
     * @param tellRatis pauses elections if passed true and resumes them otherwise; completes exceptionally if Ratis rejects the request
     */
    Candidacy(Function<Boolean, CompletableFuture<?>> tellRatis, ScheduledExecutorService timer) {
        this.tellRatis = tellRatis;
        this.timer = timer;
    }

    /** Returns whether this node may start elections: they are neither disabled nor paused in Ratis, and no change is pending. */
    synchronized boolean stands() {
        return !objected && !paused && !telling;
    }

    /** Stops this node from starting elections. */
    void object() {
        want(true);
    }

    /** Allows this node to start elections again. */
    void withdraw() {
        want(false);
    }

    private void want(boolean objection) {
        synchronized (this) {
            objected = objection;
        }
        settle();
    }

    private void settle() {
        boolean pause;
        synchronized (this) {
            pause = objected;
            if (telling || pause == paused) {
                return;
            }
            telling = true;
        }
        var unused = tellRatis.apply(pause).whenComplete((done, failure) -> {
            synchronized (this) {
                telling = false;
                if (failure == null) {
                    paused = pause;
                }
            }
            if (failure == null) {
                settle(); // the setting may have changed meanwhile
            } else {
                var again = timer.schedule(this::settle, TELL_AGAIN_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }
}
