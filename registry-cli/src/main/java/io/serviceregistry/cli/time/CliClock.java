package io.serviceregistry.cli.time;

import java.time.Duration;
import java.time.Instant;

/** A source of time and of sleeping, which tests can replace. */
public interface CliClock {
    /** Returns a monotonic time in nanoseconds, comparable only within this process. */
    long monotonicNanos();

    /** Returns the wall-clock time, for certificate validity, timestamps and the alignment of heartbeats. */
    Instant now();

    void sleep(Duration duration) throws InterruptedException;
}
