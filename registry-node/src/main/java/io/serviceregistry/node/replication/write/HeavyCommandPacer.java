package io.serviceregistry.node.replication.write;

import java.time.Duration;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;

/**
 * Spaces out the log entries with a {@linkplain WriteCost#isHeavy heavy} command, so that a renewal waits for at most one of them. The pause
 * is a multiple of the time that the last one took, so it adapts to the machine and to the real work. Confined to the proposer thread.
 */
final class HeavyCommandPacer {
    /** Leaves three quarters of the time to other commands, and to the followers, which apply an entry after the leader. */
    private static final int PAUSE_FACTOR = 3;

    /** Limits the pause after an entry that was slow for another reason, such as a stalled disk. */
    private static final long MAX_PAUSE_NANOS = Duration.ofSeconds(3).toNanos();

    private @Nullable Future<?> inFlight;
    private long sinceNanos;
    private long pauseNanos;

    /** Returns true if a heavy command may be proposed. Must be called in every round, because it also detects the end of the last one. */
    boolean poll(long nowNanos) {
        if (inFlight != null && inFlight.isDone()) {
            inFlight = null;
            pauseNanos = Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (nowNanos - sinceNanos));
            sinceNanos = nowNanos;
        }
        return inFlight == null && (pauseNanos == 0 || nowNanos - sinceNanos >= pauseNanos);
    }

    void onProposed(Future<?> applied, long nowNanos) {
        inFlight = applied;
        sinceNanos = nowNanos;
    }
}
