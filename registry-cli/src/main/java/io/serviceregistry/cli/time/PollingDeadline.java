package io.serviceregistry.cli.time;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** A timeout and a polling interval for waiting until a condition is met. */
public final class PollingDeadline {
    private final CliClock clock;
    private final Duration timeout;
    private final Duration interval;
    private final long startedNanos;

    private PollingDeadline(CliClock clock, Duration timeout, Duration interval) {
        this.clock = clock;
        this.timeout = timeout;
        this.interval = interval;
        this.startedNanos = clock.monotonicNanos();
    }

    /** Returns a deadline whose timeout starts now. */
    public static PollingDeadline of(CliClock clock, Duration timeout, Duration interval) {
        return new PollingDeadline(clock, timeout, interval);
    }

    public Duration elapsed() {
        return Duration.ofNanos(clock.monotonicNanos() - startedNanos);
    }

    /** Returns the time until the deadline, which is negative once the deadline has passed. */
    public Duration remaining() {
        return timeout.minus(elapsed());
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

    /** Waits like {@link #await(BooleanSupplier)}, and reports progress at the given interval. */
    public boolean await(BooleanSupplier condition, Duration progressInterval, Runnable progress) {
        Duration nextProgress = progressInterval;
        while (!condition.getAsBoolean()) {
            if (elapsed().compareTo(nextProgress) >= 0) {
                progress.run();
                nextProgress = elapsed().plus(progressInterval);
            }
            if (!pause()) {
                return false;
            }
        }
        return true;
    }

    /** Sleeps for one polling interval and returns true. Returns false if the deadline has already passed or the thread is interrupted. */
    public boolean pause() {
        if (elapsed().compareTo(timeout) >= 0) {
            return false;
        }
        try {
            clock.sleep(interval);
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
