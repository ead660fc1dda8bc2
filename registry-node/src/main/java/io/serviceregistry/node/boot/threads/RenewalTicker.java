package io.serviceregistry.node.boot.threads;

import io.serviceregistry.node.lease.RenewalBatcher;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Schedules the tick of a {@link RenewalBatcher} only while renewals are pending, at the same instants as a fixed-rate timer would. */
public final class RenewalTicker {
    private RenewalTicker() {}

    public static void start(
            RenewalBatcher renewals, Duration period, Clock clock, ScheduledExecutorService scheduler) {
        long periodNanos = period.toNanos();
        long originNanos = clock.monotonicNanos();
        renewals.onFirstWaiting(() -> {
            long delayNanos = periodNanos - (clock.monotonicNanos() - originNanos) % periodNanos;
            var unused = scheduler.schedule(renewals::tick, delayNanos, TimeUnit.NANOSECONDS);
        });
    }
}
