package io.serviceregistry.checks;

import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The time in which the thread of the checks could have asked and listened. It stands still while that thread is paused, starved or
 * behind with its queue. Confined to that thread.
 *
 * <p>A punctual time-out proves little: the question may have left only a moment ago. So a timer beats all the while, and waits in
 * the same queue as the steps of the probes.
 */
final class AttentiveClock {
    private static final long BEAT_NANOS = Duration.ofMillis(25).toNanos();
    /** Timers are a little late on an idle machine too. */
    private static final long SLACK_NANOS = Duration.ofMillis(20).toNanos();

    private final ScheduledExecutorService thread;
    private final LongSupplier nanos;
    private final BooleanSupplier needed;
    private boolean beating;
    private long lateFromNanos;
    private long lostNanos;

    /** Beats from a reading on, for as long as it is {@code needed}. */
    AttentiveClock(ScheduledExecutorService thread, LongSupplier nanos, BooleanSupplier needed) {
        this.thread = thread;
        this.nanos = nanos;
        this.needed = needed;
    }

    long nowNanos() {
        if (!beating) {
            awaitBeat();
        }
        long now = nanos.getAsLong();
        return now - lostNanos - Math.max(0, now - lateFromNanos);
    }

    private void awaitBeat() {
        beating = true;
        lateFromNanos = nanos.getAsLong() + BEAT_NANOS + SLACK_NANOS;
        var unused = thread.schedule(this::beat, BEAT_NANOS, TimeUnit.NANOSECONDS);
    }

    private void beat() {
        beating = false;
        lostNanos += Math.max(0, nanos.getAsLong() - lateFromNanos);
        if (needed.getAsBoolean()) {
            awaitBeat();
        }
    }
}
