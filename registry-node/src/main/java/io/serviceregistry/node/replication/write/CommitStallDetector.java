package io.serviceregistry.node.replication.write;

import io.serviceregistry.node.core.state.StateImage;
import java.time.Duration;

/**
 * Detects that the leader has committed nothing for so long that clients may have given up their renewals, as on a starved CPU or a slow
 * disk. Confined to the proposer thread.
 */
final class CommitStallDetector {

    private static final long STALL_NANOS = Duration.ofSeconds(1).toNanos();

    private long appliedIndex;
    private long sinceNanos;
    private boolean hadLeases;

    /** Resets the detector at the start of a term. */
    void start(long nowNanos) {
        sinceNanos = nowNanos;
    }

    /**
     * Returns true if a stall has ended since the last call. Must be called in every round, because a long interval between two calls is
     * also a stall.
     */
    boolean poll(StateImage image, boolean awaitsCommit, long nowNanos) {
        if (awaitsCommit && image.logIndex() == appliedIndex) {
            return false;
        }
        boolean stalled = hadLeases && nowNanos - sinceNanos >= STALL_NANOS;
        hadLeases = !image.leases().isEmpty();
        appliedIndex = image.logIndex();
        sinceNanos = nowNanos;
        return stalled;
    }
}
