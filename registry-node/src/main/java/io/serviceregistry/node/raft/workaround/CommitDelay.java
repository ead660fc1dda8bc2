package io.serviceregistry.node.raft.workaround;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Decides whether a follower's commit index may wait for the next entries, which saves a message and its response in each round. It may
 * while batches follow each other closely and no read waits for it. The appender's thread reports what it sends; any thread may call the
 * other methods.
 */
final class CommitDelay {
    /** The longest pause between two batches after which another one is expected. Below the default tick of renewals. */
    private static final long MAX_PAUSE_NANOS = Duration.ofMillis(20).toNanos();

    /** How long a commit index waits for the next entries. */
    private static final long MAX_WAIT_NANOS = Duration.ofMillis(2).toNanos();

    private final Clock clock;
    private final AtomicLong wanted = new AtomicLong(-1);
    private final AtomicLong committed = new AtomicLong(-1);
    private volatile long announced = -1;
    private volatile long lastSent = -1;
    private volatile long busyUntilNanos;
    private volatile long dueNanos;
    private long sentAtNanos;

    CommitDelay(Clock clock) {
        this.clock = clock;
        this.busyUntilNanos = clock.monotonicNanos();
        this.dueNanos = busyUntilNanos;
        this.sentAtNanos = busyUntilNanos - MAX_PAUSE_NANOS;
    }

    void onEntriesSent(long lastIndex) {
        long nowNanos = clock.monotonicNanos();
        busyUntilNanos = nowNanos - sentAtNanos < MAX_PAUSE_NANOS ? nowNanos + MAX_PAUSE_NANOS : nowNanos;
        sentAtNanos = nowNanos;
        lastSent = lastIndex;
    }

    /** Starts the wait for the next entries if the leader's commit index has advanced. */
    void onCommitted(long index) {
        if (committed.getAndAccumulate(index, Math::max) < index) {
            dueNanos = clock.monotonicNanos() + MAX_WAIT_NANOS;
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
