package io.serviceregistry.cli.time;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A timeout and a polling interval for waiting until a condition is met. */
public final class Patience {
    private final Clock clock;
    private final Duration limit;
    private final Duration interval;
    private final long startedNanos;

    private Patience(Clock clock, Duration limit, Duration interval) {
        this.clock = clock;
        this.limit = limit;
        this.interval = interval;
        this.startedNanos = clock.monotonicNanos();
    }

    /** Returns a deadline whose timeout starts now. */
    public static Patience of(Clock clock, Duration limit, Duration interval) {
        return new Patience(clock, limit, interval);
    }

    /** Returns the time since this deadline was created. */
    public Duration elapsed() {
        return Duration.ofNanos(clock.monotonicNanos() - startedNanos);
    }

    /** Returns the time until the deadline, which is negative once the deadline has passed. */
    public Duration remaining() {
        return limit.minus(elapsed());
    }

    /** Polls the condition, at least once, until it is true. Returns false if the deadline passes first or the thread is interrupted. */
    public boolean await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (!pause()) {
                return false;
            }
        }
        return true;
    }

    /** Sleeps for one polling interval and returns true. Returns false if the deadline has already passed or the thread is interrupted. */
    public boolean pause() {
        if (elapsed().compareTo(limit) >= 0) {
            return false;
        }
        try {
            clock.pause(interval);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
