package io.serviceregistry.node.replication.write;

import io.serviceregistry.node.core.state.StateImage;
import java.time.Duration;

/**
 * Detects that the leader has committed nothing for so long that renewals may have timed out, as on a starved CPU or a slow disk. While a
 * lease exists, a working leader advances registry time several times a second. Confined to the proposer thread.
 */
final class CommitStallDetector {
    /** The time after which a node drops a renewal that it could not write. */
    private static final long STALL_NANOS = Duration.ofSeconds(1).toNanos();

    private long appliedMillis;
    private long sinceNanos;

    /** Returns true for each second in which registry time did not advance. Call in every round; a term's first result is arbitrary. */
    boolean poll(StateImage image, long nowNanos) {
        boolean idle = image.leases().isEmpty();
        boolean stalled = !idle && nowNanos - sinceNanos >= STALL_NANOS;
        if (idle || stalled || image.timeMillis() != appliedMillis) {
            appliedMillis = image.timeMillis();
            sinceNanos = nowNanos;
        }
        return stalled;
    }
}
