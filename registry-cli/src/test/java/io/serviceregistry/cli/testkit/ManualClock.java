package io.serviceregistry.cli.testkit;

import io.serviceregistry.cli.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.locks.LockSupport;

/** Waiting moves this clock, and takes no time. */
public final class ManualClock implements Clock {
    private final boolean givesTurns;
    private long nanos;

    public ManualClock() {
        this(false);
    }

    private ManualClock(boolean givesTurns) {
        this.givesTurns = givesTurns;
    }

    /** One by which processes are waited for: they get their turn, in a fifth of the time. */
    public static ManualClock besideProcesses() {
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
    public synchronized void pause(Duration duration) {
        nanos += duration.toNanos();
        if (givesTurns) {
            LockSupport.parkNanos(duration.toNanos() / 5);
        }
    }
}
