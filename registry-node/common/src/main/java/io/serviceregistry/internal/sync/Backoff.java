package io.serviceregistry.internal.sync;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** The retry schedule of a failing write or request: the delay equals the time since the first failure, up to 15 seconds. */
public record Backoff(long firstFailureNanos, long lastFailureNanos) {
    private static final long MAX_DELAY_NANOS = Duration.ofSeconds(15).toNanos();

    /** Returns the schedule after another failure. {@code previous} is null for the first one. */
    public static Backoff after(@Nullable Backoff previous, long nowNanos) {
        return new Backoff(previous == null ? nowNanos : previous.firstFailureNanos, nowNanos);
    }

    public boolean isDue(long nowNanos) {
        return nowNanos - lastFailureNanos >= Math.min(lastFailureNanos - firstFailureNanos, MAX_DELAY_NANOS);
    }
}
