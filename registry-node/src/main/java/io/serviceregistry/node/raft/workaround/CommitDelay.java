package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides whether a follower's commit index may wait for the next entries, which saves a message and its response in each round. It may
 * if the next entries have almost always come in time, and no read waits for it. So a caller that writes only after a follower has reported
 * its previous change is seldom delayed. The appender's thread reports what it sends; any thread may call the other methods.
 */
final class CommitDelay {
    /** The longest pause between two batches after which another one is expected. Below the default tick of renewals. */
    private static final long MAX_PAUSE_NANOS = Duration.ofMillis(20).toNanos();

    /** How long a commit index waits for the next entries. On a busy machine, a caller's next write takes several milliseconds to arrive. */
    static final long MAX_WAIT_MILLIS = 10;

    /** How many batches must come in time to make up for a late one. */
    private static final int LATE_PENALTY = 16;

    private final Clock clock;
    private final AtomicLong wanted = new AtomicLong(-1);
    private final AtomicLong committed = new AtomicLong(-1);
    private volatile long announced = -1;
    private volatile long lastSent = -1;
    private volatile long busyUntilNanos;
    private volatile long dueNanos;
    private long sentAtNanos;

    /** The batches that came in time, less the penalties. It can reach two penalties, so that one late batch does not end the delays. */
    private int score;

    CommitDelay(Clock clock) {
        this.clock = clock;
        this.busyUntilNanos = clock.monotonicNanos();
        this.dueNanos = busyUntilNanos;
        this.sentAtNanos = busyUntilNanos - MAX_PAUSE_NANOS;
    }

    void onEntriesSent(long lastIndex) {
        long nowNanos = clock.monotonicNanos();
        boolean inTime = committed.get() < lastSent || nowNanos - dueNanos < 0;
        score = Math.clamp(score + (inTime ? 1 : -LATE_PENALTY), 0, 2 * LATE_PENALTY);
        boolean busy = score >= LATE_PENALTY && nowNanos - sentAtNanos < MAX_PAUSE_NANOS;
        busyUntilNanos = busy ? nowNanos + MAX_PAUSE_NANOS : nowNanos;
        sentAtNanos = nowNanos;
        lastSent = lastIndex;
    }

    /** Starts the wait for the next entries if the leader's commit index has advanced, unless an earlier index is still waiting. */
    void onCommitted(long index) {
        long previous = committed.getAndAccumulate(index, Math::max);
        if (previous < index && previous <= announced) {
            dueNanos = clock.monotonicNanos() + TimeUnit.MILLISECONDS.toNanos(MAX_WAIT_MILLIS);
        }
    }

    /** Returns how many milliseconds the commit index may still wait, or 0 if it is due. */
    long remainingMillis() {
        return isActive() ? Math.max(0, Math.ceilDiv(dueNanos - clock.monotonicNanos(), 1_000_000)) : 0;
    }

    void onCommitSent(long index) {
        announced = Math.max(announced, index);
    }

    /** Records that a read waits for a commit index. Returns false if the index has already been sent. */
    boolean want(long index) {
        return index > announced && wanted.accumulateAndGet(index, Math::max) > announced;
    }

    /** Returns the highest commit index that has been sent. */
    long announced() {
        return announced;
    }

    boolean isActive() {
        return announced < lastSent && wanted.get() <= announced && clock.monotonicNanos() - busyUntilNanos < 0;
    }
}
