package io.serviceregistry.node.consumer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The open watches and the last use of one consumer, or of several that found no memory. Thread-safe and lock-free. */
class ConsumerActivity {
    /** Limits the writes to an object that all event loops may read. */
    private static final long RESOLUTION_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Maximum time between the end of a watch and the start of the one that resumes it under a name. */
    private static final long RENAME_NANOS = TimeUnit.SECONDS.toNanos(3);

    static final long RETENTION_NANOS = TimeUnit.HOURS.toNanos(1);

    private final AtomicInteger watches = new AtomicInteger();
    private volatile long usedAtNanos;
    private volatile long renamedAtNanos;

    /** Creates an activity that counts as expired until it is touched. */
    ConsumerActivity(long nowNanos) {
        this.usedAtNanos = nowNanos - 2 * RETENTION_NANOS;
        this.renamedAtNanos = usedAtNanos;
    }

    final void touch(long nowNanos) {
        if (nowNanos - usedAtNanos >= RESOLUTION_NANOS) {
            usedAtNanos = nowNanos;
        }
    }

    /** Records a use and returns true, unless the activity is so close to its expiry that a concurrent sweep could remove it. */
    final boolean tryTouch(long nowNanos) {
        boolean recent = idleNanos(nowNanos) < RETENTION_NANOS / 2;
        if (recent) {
            touch(nowNanos);
        }
        return recent;
    }

    final void openWatch() {
        watches.incrementAndGet();
    }

    final void closeWatch(long nowNanos) {
        touch(nowNanos); // first, so that a long watch never appears expired
        watches.decrementAndGet();
    }

    /** Records that the same caller has opened a watch with a reported service. */
    final void markRenamed(long nowNanos) {
        if (!isRenamed()) {
            renamedAtNanos = nowNanos;
        }
    }

    /**
     * Returns true if the last use coincides with the start of a named watch. A client that registers after it has opened a watch resumes
     * that watch under its name, and must not be listed twice. A later use without a name shows that there is another client.
     */
    final boolean isRenamed() {
        return watches() == 0 && Math.abs(usedAtNanos - renamedAtNanos) <= RENAME_NANOS;
    }

    final boolean isListed(long nowNanos) {
        return !isExpired(nowNanos) && !isRenamed();
    }

    final int watches() {
        return watches.get();
    }

    final long idleNanos(long nowNanos) {
        return watches() > 0 ? 0 : Math.max(0, nowNanos - usedAtNanos);
    }

    final boolean isExpired(long nowNanos) {
        return idleNanos(nowNanos) >= RETENTION_NANOS;
    }
}
