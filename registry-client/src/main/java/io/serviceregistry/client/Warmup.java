package io.serviceregistry.client;

import java.time.Duration;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The period in which load balancers raise the share of an instance that has become healthy. Its progress is measured with a monotonic clock
 * from the registry time at which the instance was received. Equality ignores the progress. Thread-safe.
 */
public final class Warmup {
    /** The {@link #percent} of an instance that has its full weight. */
    public static final int FULL_PERCENT = 100;

    private static final int STEP_PERCENT = 10;
    private static final int STEPS = FULL_PERCENT / STEP_PERCENT - 1;

    private final long startedAtMillis;
    private final long durationMillis;
    private final LongSupplier registryTimeMillis;

    /**
     * Creates a warm-up that started at the given registry time.
     *
     * @param registryTimeMillis estimates the current registry time; must be thread-safe and never decrease
     */
    public Warmup(long startedAtMillis, Duration duration, LongSupplier registryTimeMillis) {
        if (duration.toMillis() <= 0) {
            throw new IllegalArgumentException("duration: " + duration + " (expected: >= 1 ms)");
        }
        this.startedAtMillis = startedAtMillis;
        this.durationMillis = duration.toMillis();
        this.registryTimeMillis = Objects.requireNonNull(registryTimeMillis, "registryTimeMillis");
    }

    /** Returns the registry time at which the instance became healthy. */
    public long startedAtMillis() {
        return startedAtMillis;
    }

    /** Returns the total duration of the warm-up. */
    public Duration duration() {
        return Duration.ofMillis(durationMillis);
    }

    /** Returns the percentage of its weight that the instance has now. It rises from 10 to 100, in steps of 10. */
    public int percent() {
        return STEP_PERCENT * (1 + (int) (STEPS * elapsedMillis() / durationMillis));
    }

    /** Returns the time until {@link #percent} rises, or zero if the warm-up has ended. */
    public Duration untilNextStep() {
        long elapsed = elapsedMillis();
        long step = Math.min(STEPS, STEPS * elapsed / durationMillis + 1);
        return Duration.ofMillis((step * durationMillis + STEPS - 1) / STEPS - elapsed);
    }

    private long elapsedMillis() {
        return Math.max(0, Math.min(durationMillis, registryTimeMillis.getAsLong() - startedAtMillis));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Warmup that
                && startedAtMillis == that.startedAtMillis
                && durationMillis == that.durationMillis;
    }

    @Override
    public int hashCode() {
        return Objects.hash(startedAtMillis, durationMillis);
    }

    @Override
    public String toString() {
        return "Warmup[startedAtMillis=" + startedAtMillis + ", duration=" + duration() + ']';
    }
}
