package io.serviceregistry.node.raft;

import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.replication.StateVerifier;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the image for the next snapshot until a consistency check has confirmed the state at its index or later. Nodes start from
 * snapshots and send them to others, so a diverged snapshot would survive every restart. Confined to the apply thread.
 *
 * <p>If too few nodes respond for a check, the image is released unconfirmed after a timeout, so that the log does not grow without bound.
 * If the state has diverged, the image is dropped, and no snapshot is taken until the state is trusted again.
 */
final class SnapshotAwaitingVerification {
    /** Maximum time to wait for a consistency check, which normally takes seconds, or half a minute in an idle registry. */
    static final long MAX_WAIT_NANOS = Duration.ofMinutes(1).toNanos();

    private final StateVerifier judge;
    private @Nullable StateImage pending;
    private long pendingSinceNanos;

    SnapshotAwaitingVerification(StateVerifier judge) {
        this.judge = judge;
    }

    /**
     * Returns the image to write as a snapshot now, or null if there is none.
     *
     * @param due whether a snapshot is due; if so, the current image is retained until it can be written
     */
    @Nullable
    StateImage next(StateImage image, boolean due, long nowNanos) {
        if (!judge.isTrusted()) {
            pending = null;
            return null;
        }
        if (pending == null && due) {
            pending = image;
            pendingSinceNanos = nowNanos;
        }
        StateImage candidate = pending;
        if (candidate == null
                || (judge.verifiedIndex() < candidate.logIndex() && nowNanos - pendingSinceNanos < MAX_WAIT_NANOS)) {
            return null;
        }
        pending = null;
        return candidate;
    }

    /** Discards the pending image, because the state was replaced. */
    void drop() {
        pending = null;
    }
}
