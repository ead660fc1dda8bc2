package io.serviceregistry.cli.time;

import java.time.Duration;
import java.time.Instant;

/** The real system clock. */
public final class SystemCliClock implements CliClock {
    @Override
    public long monotonicNanos() {
        return System.nanoTime();
    }

    @Override
    public Instant now() {
        return Instant.now();
    }

    @Override
    public void sleep(Duration duration) throws InterruptedException {
        Thread.sleep(duration.toMillis(), 0);
    }
}
