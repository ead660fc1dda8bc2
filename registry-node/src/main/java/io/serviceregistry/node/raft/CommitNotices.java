package io.serviceregistry.node.raft;

import java.time.Duration;

/**
 * Decides when a follower needs a message of its own to learn the commit index. Confined to the thread of its appender.
 *
 * <p>Normally that is at once. But if each entry follows the commit of the previous one closely, the next entry carries the index anyway,
 * and the notices would double the messages between the nodes. So after {@link #MIN_STREAK} such entries a notice waits for the next
 * entry: as long as the last entry took to commit, and at most {@link #MAX_DELAY}. One longer gap ends the streak.
 */
final class CommitNotices {
    /** A caller that waits for each write to reach a follower before it writes again is delayed at most once in so many writes. */
    static final int MIN_STREAK = 16;

    static final Duration MAX_DELAY = Duration.ofMillis(10);

    private int streak;
    private long sentAtNanos;

    /** True from the first {@link #isDue} after an entry until the next entry. */
    private boolean committed;

    private long delayEndsAtNanos;

    /** To be called while the follower has all entries, but does not know that they are committed. */
    boolean isDue(long nowNanos) {
        if (!committed) {
            committed = true;
            delayEndsAtNanos = nowNanos + Math.min(nowNanos - sentAtNanos, MAX_DELAY.toNanos());
        }
        return streak < MIN_STREAK || nowNanos - delayEndsAtNanos >= 0;
    }

    void entriesSent(long nowNanos) {
        boolean late = committed && nowNanos - delayEndsAtNanos >= 0;
        streak = late ? 0 : Math.min(MIN_STREAK, streak + 1);
        committed = false;
        sentAtNanos = nowNanos;
    }
}
