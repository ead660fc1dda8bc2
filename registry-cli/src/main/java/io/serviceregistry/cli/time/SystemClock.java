package io.serviceregistry.cli.time;

import java.time.Duration;
import java.time.Instant;

/** The real system clock. */
public final class SystemClock implements Clock {
    @Override
    public long monotonicNanos() {
        return System.nanoTime();
    }

    @Override
    public Instant now() {
        return Instant.now();
    }

    @Override
    public void pause(Duration duration) throws InterruptedException {
        Thread.sleep(duration.toMillis(), 0);
    }
}
