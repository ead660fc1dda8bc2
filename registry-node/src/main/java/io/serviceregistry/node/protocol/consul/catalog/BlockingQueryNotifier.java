package io.serviceregistry.node.protocol.consul.catalog;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Wakes the blocking queries on one Consul catalog as it changes. Runs on the catalog's thread, except for {@link #onChange}. */
public final class BlockingQueryNotifier {
    /**
     * The pause after an update of the blocking queries, as a multiple of its duration. An update visits every distinct query, so under
     * constant change the pause limits updates to a quarter of a core. A change that arrives after the pause is not delayed.
     */
    private static final int PAUSE_FACTOR = 3;

    private static final long MAX_PAUSE_NANOS = Duration.ofMillis(20).toNanos();

    private final ConsulCatalogCache catalogs;
    private final BlockingQueryWaiters waiters;
    private final Runnable afterUpdate;
    private final ScheduledExecutorService thread;
    private final Clock clock;
    private final AtomicBoolean updateScheduled = new AtomicBoolean();
    private volatile long pauseUntilNanos;

    public BlockingQueryNotifier(
            ConsulCatalogCache catalogs,
            BlockingQueryWaiters waiters,
            Runnable afterUpdate,
            ScheduledExecutorService thread,
            Clock clock) {
        this.catalogs = catalogs;
        this.waiters = waiters;
        this.afterUpdate = afterUpdate;
        this.thread = thread;
        this.clock = clock;
        this.pauseUntilNanos = clock.monotonicNanos();
    }

    /** Schedules an update of the blocking queries unless one is already pending. Never blocks or throws. */
    public void onChange() {
        if (updateScheduled.compareAndSet(false, true)) {
            try {
                var unused =
                        thread.schedule(this::update, pauseUntilNanos - clock.monotonicNanos(), TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException closed) {
                // The node is stopping, and has already completed all blocking queries.
            }
        }
    }

    private void update() {
        updateScheduled.set(false);
        long startNanos = clock.monotonicNanos();
        catalogs.findCurrent().ifPresentOrElse(waiters::wake, waiters::wakeAll);
        long endNanos = clock.monotonicNanos();
        pauseUntilNanos = endNanos + Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (endNanos - startNanos));
        afterUpdate.run();
    }
}
