package io.serviceregistry.node.boot.threads;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.serviceregistry.node.lease.RenewalBatcher;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;

/**
 * Schedules the tick of a {@link RenewalBatcher} only while renewals are pending. Thread-safe.
 *
 * <p>A node that renews less than one lease per period has nothing to batch, and ticks immediately. Otherwise ticks are aligned to the wall
 * clock, so that the batches of all nodes share log entries. A wrong clock only forfeits the saving.
 */
public final class RenewalTicker {
    /** The shortest period while the node is behind with its clients. With the smallest TTL, a client tries another node after 111 ms. */
    private static final Duration PERIOD_WHILE_BEHIND = Duration.ofMillis(100);

    /** Longer than the renewal interval of the default TTL, so that clients that renew in bursts are batched too. */
    private static final Duration MAX_BUSY = Duration.ofSeconds(6);

    private final RenewalBatcher renewals;
    private final Duration period;
    private final Clock clock;
    private long countedRenewals;
    private long lastTickNanos;

    /** Each renewed lease keeps the node busy for one more period, up to {@link #MAX_BUSY} after the last tick. */
    private long busyAfterTickNanos;

    private RenewalTicker(RenewalBatcher renewals, Duration period, Clock clock) {
        this.renewals = renewals;
        this.period = period;
        this.clock = clock;
        this.lastTickNanos = clock.monotonicNanos() - period.toNanos();
    }

    public static void start(
            RenewalBatcher renewals,
            Duration period,
            BooleanSupplier isBehind,
            Clock clock,
            ScheduledExecutorService scheduler) {
        RenewalTicker ticker = new RenewalTicker(renewals, period, clock);
        renewals.onFirstWaiting(() -> {
            var unused = scheduler.schedule(renewals::tick, ticker.planTick(isBehind.getAsBoolean()), NANOSECONDS);
        });
    }

    /** Returns the nanoseconds until the next tick. */
    private synchronized long planTick(boolean isBehind) {
        long renewed = renewals.renewals() - countedRenewals;
        countedRenewals += renewed;
        // The last tick may still be running, and not have counted its leases yet.
        long busyNanos = Math.min(busyAfterTickNanos + Math.max(1, renewed) * period.toNanos(), MAX_BUSY.toNanos());
        long nowNanos = clock.monotonicNanos();
        long periodMillis = Math.max(period.toMillis(), isBehind ? PERIOD_WHILE_BEHIND.toMillis() : 1);
        long delayNanos = isBehind || nowNanos - lastTickNanos < busyNanos
                ? MILLISECONDS.toNanos(periodMillis - Math.floorMod(clock.wallMillis(), periodMillis))
                : 0;
        busyAfterTickNanos = Math.max(0, busyNanos - (nowNanos + delayNanos - lastTickNanos));
        lastTickNanos = nowNanos + delayNanos;
        return delayNanos;
    }
}
