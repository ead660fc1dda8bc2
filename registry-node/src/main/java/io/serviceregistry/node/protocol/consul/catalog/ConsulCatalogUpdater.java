package io.serviceregistry.node.protocol.consul.catalog;

import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link TtlCheckTimers} and the {@link ConsulNodeSynchronizer} as the local Consul catalog changes. Schedules nothing while they
 * have no work. Confined to the catalog's thread.
 */
public final class ConsulCatalogUpdater {
    private static final long TICK_NANOS = Duration.ofMillis(250).toNanos();

    private final ConsulCatalogCache catalogs;

    private final TtlCheckTimers longTimers;
    private final TtlCheckTimers shortTimers;
    private final ConsulNodeSynchronizer nodes;
    private final ScheduledExecutorService thread;

    private boolean tickScheduled;
    private @Nullable Future<?> nextShortTick;
    private volatile boolean closed;

    public ConsulCatalogUpdater(
            ConsulCatalogCache catalogs,
            ConsulNodeSynchronizer nodes,
            RegistrationOperations registrations,
            ConsensusView consensus,
            ScheduledExecutorService thread,
            Clock clock,
            LongSupplier registryMillis) {
        this.catalogs = catalogs;
        this.longTimers =
                new TtlCheckTimers(TtlCheckTimers.Group.LONG, registrations, consensus, clock, registryMillis);
        this.shortTimers =
                new TtlCheckTimers(TtlCheckTimers.Group.SHORT, registrations, consensus, clock, registryMillis);
        this.nodes = nodes;
        this.thread = thread;
    }

    /** Processes the changes of the catalog since the last call. */
    public void update() {
        tickShortTimers();
        catalogs.findCurrent().ifPresent(nodes::tick);
        if (!tickScheduled && needsTicks()) {
            tick();
        }
    }

    /** Schedules no further ticks. Thread-safe. */
    public void close() {
        closed = true;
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
                        || !catalog.unsynced().isEmpty()
                        || !catalog.maintenanceEnds().isEmpty())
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
            return closed ? null : thread.schedule(task, delayNanos, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException rejected) {
            return null; // the node is stopping
        }
    }
}
