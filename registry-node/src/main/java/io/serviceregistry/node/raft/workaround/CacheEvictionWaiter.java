package io.serviceregistry.node.raft.workaround;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftGroupMemberId;

/**
 * Waits for Ratis' log cache eviction thread to become idle, to avoid a deadlock when the log is closed.
 *
 * <p>Ratis 3.3.0 joins that thread while holding a lock that the thread may be about to acquire, so closing never finishes (RATIS-2719).
 * The thread wakes up when a log segment is closed, which the first entry of a new leader causes. A leader that transfers leadership and
 * then shuts down is therefore most at risk.
 */
public final class CacheEvictionWaiter {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(5);
    private static final int MAX_POLLS = 200; // eviction takes microseconds; wait at most a second

    private CacheEvictionWaiter() {}

    /** Waits up to a second for the eviction thread. {@code willBeWoken} is true while an entry that closes a segment is expected. */
    public static void awaitIdle(RaftGroupMemberId member, BooleanSupplier willBeWoken) {
        Optional<Thread> thread = Thread.getAllStackTraces().keySet().stream()
                .filter(each -> each.getName().startsWith(member + "-cacheEviction"))
                .findFirst();
        int polls = 0;
        do {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos()); // the thread may be signalled but not yet running
            polls++;
        } while (polls < MAX_POLLS
                && (willBeWoken.getAsBoolean()
                        || thread.filter(CacheEvictionWaiter::isBusy).isPresent()));
    }

    /** Returns whether the eviction thread is running or waiting for a lock. When idle, it waits on a condition. */
    private static boolean isBusy(Thread thread) {
        return thread.isAlive() && !(LockSupport.getBlocker(thread) instanceof Condition);
    }
}
