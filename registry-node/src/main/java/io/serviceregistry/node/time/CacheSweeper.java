package io.serviceregistry.node.time;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * Removes unused entries from caches periodically, even if no request arrives. A size limit alone would let obsolete entries fill each
 * cache. Idle time is counted in sweeps, so that a cache hit does not read the clock. Thread-safe.
 */
public final class CacheSweeper {
    /** The default time after which an unused entry expires. Longer than the 30 s at which Eureka clients poll. */
    public static final Duration MAX_IDLE = Duration.ofSeconds(45);

    /** The time between sweeps, and so the longest delay between the expiry of an entry and its removal. */
    public static final Duration INTERVAL = Duration.ofSeconds(15);

    /** The sweeper of the caches that have no clock of their own. Every node in the process ticks it. */
    public static final CacheSweeper SHARED = new CacheSweeper(new SystemClock());

    /** A cache whose unused entries expire. */
    public interface Sweepable {
        /** Ages each entry once, and removes those that have expired. Runs on any thread, and must not block or throw. */
        void sweep();
    }

    /** A cache entry that tracks its idle time. Not synchronized, because a lost update only causes a cache miss or a later removal. */
    public abstract static class ExpiringEntry {
        private int idleSweeps;

        /** Records a use of the entry. */
        public final void touch() {
            if (idleSweeps != 0) { // avoids contended writes to a frequently read entry
                idleSweeps = 0;
            }
        }

        /** Counts one sweep, and returns true if the entry has been unused for at least {@code maxIdle}. */
        public final boolean age(Duration maxIdle) {
            long idleNanos = idleSweeps * INTERVAL.toNanos();
            idleSweeps++;
            return idleNanos >= maxIdle.toNanos();
        }
    }

    private final Clock clock;
    private final Set<Sweepable> caches = Collections.newSetFromMap(new WeakHashMap<>());
    private long sweptAtNanos;

    public CacheSweeper(Clock clock) {
        this.clock = clock;
        this.sweptAtNanos = clock.monotonicNanos();
    }

    /** Sweeps a cache until it is garbage collected. The reference is weak, so pass the cache itself and not a lambda. */
    public synchronized void register(Sweepable cache) {
        caches.add(cache);
    }

    /** Sweeps all caches if a sweep is due. Must be called about once per second. */
    public void tick() {
        startSweepIfDue().forEach(Sweepable::sweep);
    }

    private synchronized List<Sweepable> startSweepIfDue() {
        long nowNanos = clock.monotonicNanos();
        if (nowNanos - sweptAtNanos < INTERVAL.toNanos()) {
            return List.of();
        }
        sweptAtNanos = nowNanos;
        return List.copyOf(caches);
    }
}
