package io.serviceregistry.node.replication.write;

import io.serviceregistry.node.core.state.StateImage;
import java.time.Duration;

/**
 * Detects that the leader has committed nothing for so long that renewals may have timed out, as on a starved CPU or a slow disk.
 * Confined to the proposer thread.
 */
final class CommitStallDetector {
    /** The time after which a node drops a renewal that it could not write. */
    private static final long STALL_NANOS = Duration.ofSeconds(1).toNanos();

    private long appliedMillis;
    private long proposedMillis;
    private long sinceNanos;
    private long stalledAtMillis;

    /** Resets the detector at the start of a term. */
    void start(long nowNanos) {
        sinceNanos = nowNanos;
        proposedMillis = 0;
        stalledAtMillis = 0;
    }

    /** Must be called in every round, because a long interval between two calls is also a stall. */
    void poll(StateImage image, long timeMillis, long nowNanos) {
        boolean hasLeases = !image.leases().isEmpty();
        if (hasLeases && nowNanos - sinceNanos >= STALL_NANOS) {
            stalledAtMillis = timeMillis;
        }
        if (!hasLeases || image.timeMillis() != appliedMillis || appliedMillis >= proposedMillis) {
            appliedMillis = image.timeMillis();
            sinceNanos = nowNanos;
        }
    }

    void onProposed(long timeMillis) {
        proposedMillis = timeMillis;
    }

    /** Returns true if no grace period has started since the last stall. */
    boolean needsGracePeriod(StateImage image) {
        StateImage.Scalars state = image.scalars();
        return stalledAtMillis > 0
                && state.graceUntilMillis() < stalledAtMillis + state.settings().graceMillis();
    }
}
