package io.serviceregistry.node.raft.workaround.election;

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
public final class ElectionEligibility {
    static final long RETRY_MILLIS = 200;

    private final Function<Boolean, CompletableFuture<?>> pauseInRatis;
    private final ScheduledExecutorService timer;
    private boolean disabled;
    private boolean paused;
    private boolean requestPending;

    /**
     * @param pauseInRatis pauses elections if passed true and resumes them otherwise; completes exceptionally if Ratis rejects the request
     */
    public ElectionEligibility(Function<Boolean, CompletableFuture<?>> pauseInRatis, ScheduledExecutorService timer) {
        this.pauseInRatis = pauseInRatis;
        this.timer = timer;
    }

    /** Returns whether this node may start elections: they are neither disabled nor paused in Ratis, and no change is pending. */
    public synchronized boolean isEligible() {
        return !disabled && !paused && !requestPending;
    }

    /** Allows this node to start elections, or stops it from doing so. */
    public void setEligible(boolean eligible) {
        synchronized (this) {
            disabled = !eligible;
        }
        syncWithRatis();
    }

    private void syncWithRatis() {
        boolean pause;
        synchronized (this) {
            pause = disabled;
            if (requestPending || pause == paused) {
                return;
            }
            requestPending = true;
        }
        var unused = pauseInRatis.apply(pause).whenComplete((done, failure) -> {
            synchronized (this) {
                requestPending = false;
                if (failure == null) {
                    paused = pause;
                }
            }
            if (failure == null) {
                syncWithRatis(); // the setting may have changed meanwhile
            } else {
                var again = timer.schedule(this::syncWithRatis, RETRY_MILLIS, TimeUnit.MILLISECONDS);
            }
        });
    }
}
