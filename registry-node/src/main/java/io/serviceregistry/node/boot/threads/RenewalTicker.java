package io.serviceregistry.node.boot.threads;

import io.serviceregistry.node.lease.RenewalBatcher;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Schedules the tick of a {@link RenewalBatcher} only while renewals are pending. Ticks are aligned to the wall clock, so that the batches of
 * all nodes share log entries. A wrong clock only forfeits the saving.
 */
public final class RenewalTicker {
    /** The shortest period while the node is behind with its clients. With the smallest TTL, a client tries another node after 111 ms. */
    private static final Duration PERIOD_WHILE_BEHIND = Duration.ofMillis(100);

    private RenewalTicker() {}

    public static void start(
            RenewalBatcher renewals,
            Duration period,
            BooleanSupplier isBehind,
            Clock clock,
            ScheduledExecutorService scheduler) {
        renewals.onFirstWaiting(() -> {
            long periodMillis =
                    Math.max(period.toMillis(), isBehind.getAsBoolean() ? PERIOD_WHILE_BEHIND.toMillis() : 1);
            long delayMillis = periodMillis - Math.floorMod(clock.wallMillis(), periodMillis);
            var unused = scheduler.schedule(renewals::tick, delayMillis, TimeUnit.MILLISECONDS);
        });
    }
}
