package io.serviceregistry.cli.testkit;

import io.serviceregistry.cli.time.CliClock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;

/** A fake clock on which sleeping advances the time and returns immediately. */
public final class ManualClock implements CliClock {
    private final boolean sleepsForReal;
    private long nanos;

    public ManualClock() {
        this(false);
    }

    private ManualClock(boolean sleepsForReal) {
        this.sleepsForReal = sleepsForReal;
    }

    /** Returns a clock that also really sleeps for a fifth of each duration, so that child processes can make progress. */
    public static ManualClock forRealProcesses() {
        return new ManualClock(true);
    }

    @Override
    public synchronized long monotonicNanos() {
        return nanos;
    }

    @Override
    public synchronized Instant now() {
        return Instant.parse("2026-01-01T00:00:00Z").plusNanos(nanos);
    }

    @Override
    public synchronized void sleep(Duration duration) {
        nanos += duration.toNanos();
        if (sleepsForReal) {
            LockSupport.parkNanos(duration.toNanos() / 5);
        }
    }
}
