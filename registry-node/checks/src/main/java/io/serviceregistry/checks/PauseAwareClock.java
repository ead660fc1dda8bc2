package io.serviceregistry.checks;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * A clock for probe timeouts that excludes the time in which the probe thread was paused, starved or backlogged. Confined to that thread.
 *
 * <p>A timeout that fires on time does not prove that there was no pause: the request may have been sent only just before. Pauses are
 * therefore measured by a periodic timer that shares its queue with the probes' tasks.
 */
final class PauseAwareClock {
    private static final long TICK_NANOS = Duration.ofMillis(25).toNanos();
    /** Timer delay that does not count as a pause, because timers are slightly late even on an idle machine. */
    private static final long SLACK_NANOS = Duration.ofMillis(20).toNanos();

    private final ScheduledExecutorService thread;
    private final LongSupplier nanos;
    private final BooleanSupplier needed;
    private boolean ticking;
    private long lateFromNanos;
    private long lostNanos;

    /** Creates a clock whose timer starts when the time is read, and runs while {@code needed} returns true. */
    PauseAwareClock(ScheduledExecutorService thread, LongSupplier nanos, BooleanSupplier needed) {
        this.thread = thread;
        this.nanos = nanos;
        this.needed = needed;
    }

    long nowNanos() {
        if (!ticking) {
            scheduleTick();
        }
        long now = nanos.getAsLong();
        return now - lostNanos - Math.max(0, now - lateFromNanos);
    }

    private void scheduleTick() {
        ticking = true;
        lateFromNanos = nanos.getAsLong() + TICK_NANOS + SLACK_NANOS;
        var unused = thread.schedule(this::tick, TICK_NANOS, TimeUnit.NANOSECONDS);
    }

    private void tick() {
        ticking = false;
        lostNanos += Math.max(0, nanos.getAsLong() - lateFromNanos);
        if (needed.getAsBoolean()) {
            scheduleTick();
        }
    }
}
