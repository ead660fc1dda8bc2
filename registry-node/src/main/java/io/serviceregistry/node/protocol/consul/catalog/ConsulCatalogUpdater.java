package io.serviceregistry.node.protocol.consul.catalog;

import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Wakes blocking queries, and runs the {@link TtlCheckTimers} and the {@link ConsulNodeSynchronizer} as the Consul catalog changes. Schedules
 * nothing while they have no work. Confined to the catalog's thread, except for {@link #onChange}.
 */
public final class ConsulCatalogUpdater {
    private static final long TICK_NANOS = Duration.ofMillis(250).toNanos();

    /**
     * The pause after an update of the blocking queries, as a multiple of its duration. An update visits every distinct query, so under
     * constant change the pause limits updates to a quarter of a core. A change that arrives after the pause is not delayed.
     */
    private static final int PAUSE_FACTOR = 3;

    private static final long MAX_PAUSE_NANOS = Duration.ofMillis(20).toNanos();

    private final ConsulCatalogCache catalogs;
    private final BlockingQueryWaiters waiters;
    private final TtlCheckTimers longTimers;
    private final TtlCheckTimers shortTimers;
    private final ConsulNodeSynchronizer nodes;
    private final ScheduledExecutorService thread;
    private final Clock clock;
    private final AtomicBoolean updateScheduled = new AtomicBoolean();
    private volatile long pauseUntilNanos;
    private boolean tickScheduled;
    private @Nullable Future<?> nextShortTick;

    public ConsulCatalogUpdater(
            ConsulCatalogCache catalogs,
            BlockingQueryWaiters waiters,
            ConsulNodeSynchronizer nodes,
            RegistrationOperations registrations,
            ConsensusView consensus,
            ScheduledExecutorService thread,
            Clock clock) {
        this.catalogs = catalogs;
        this.waiters = waiters;
        this.longTimers = new TtlCheckTimers(TtlCheckTimers.Group.LONG, registrations, consensus, clock);
        this.shortTimers = new TtlCheckTimers(TtlCheckTimers.Group.SHORT, registrations, consensus, clock);
        this.nodes = nodes;
        this.thread = thread;
        this.clock = clock;
        this.pauseUntilNanos = clock.monotonicNanos();
    }

    /** Schedules an update of the blocking queries unless one is already pending. Never blocks or throws. */
    public void onChange() {
        if (updateScheduled.compareAndSet(false, true)) {
            var unused = schedule(this::update, pauseUntilNanos - clock.monotonicNanos());
        }
    }

    private void update() {
        updateScheduled.set(false);
        long startNanos = clock.monotonicNanos();
        catalogs.findCurrent().ifPresentOrElse(waiters::wake, waiters::wakeAll);
        long endNanos = clock.monotonicNanos();
        pauseUntilNanos = endNanos + Math.min(MAX_PAUSE_NANOS, PAUSE_FACTOR * (endNanos - startNanos));
        tickShortTimers();
        catalogs.findCurrent().ifPresent(nodes::tick);
        if (!tickScheduled && needsTicks()) {
            tick();
        }
    }

    private void tick() {
        tickScheduled = needsTicks();
        if (tickScheduled) {
            var unused = schedule(this::tick, TICK_NANOS);
        }
        catalogs.findCurrent().ifPresent(catalog -> {
            longTimers.tick(catalog);
            nodes.tick(catalog);
        });
    }

    private boolean needsTicks() {
        return catalogs.findCurrent()
                .filter(catalog -> hasTimers(catalog, TtlCheckTimers.Group.LONG)
                        || !catalog.unsynced().isEmpty())
                .isPresent();
    }

    private void tickShortTimers() {
        if (nextShortTick != null) {
            nextShortTick.cancel(false);
            nextShortTick = null;
        }
        catalogs.findCurrent().ifPresent(catalog -> {
            shortTimers.tick(catalog);
            if (hasTimers(catalog, TtlCheckTimers.Group.SHORT)) {
                nextShortTick = schedule(this::tickShortTimers, shortTimers.nanosToNextExpiry(TICK_NANOS));
            }
        });
    }

    private static boolean hasTimers(ConsulCatalog catalog, TtlCheckTimers.Group group) {
        return !catalog.indexes().instancesWithTimers(group).isEmpty();
    }

    private @Nullable Future<?> schedule(Runnable task, long delayNanos) {
        try {
            return thread.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException closed) {
            return null; // the node is stopping, and has already completed all blocking queries
        }
    }
}
