package io.serviceregistry.node.consumer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/** The open watches and the last use of one consumer, or of several that found no memory. Thread-safe and lock-free. */
class ConsumerActivity {
    /** Limits the writes to an object that all event loops may read. */
    private static final long RESOLUTION_NANOS = TimeUnit.SECONDS.toNanos(1);

    static final long RETENTION_NANOS = TimeUnit.HOURS.toNanos(1);

    private final AtomicInteger watches = new AtomicInteger();
    private volatile long usedAtNanos;

    /** Creates an activity that counts as expired until it is touched. */
    ConsumerActivity(long nowNanos) {
        this.usedAtNanos = nowNanos - 2 * RETENTION_NANOS;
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
