package io.serviceregistry.client.internal.call;

import io.serviceregistry.internal.ExponentialDelay;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff with full jitter: a random delay up to a bound that doubles with each attempt, so that clients which fail together do
 * not retry together.
 *
 * <p>Thread-safe if its random generator is.
 *
 * @param base the upper bound of the first delay, which is positive
 * @param max the upper bound of all delays
 */
public record Backoff(Duration base, Duration max, RandomGenerator random) {
    /** Returns the retry delay after the given number of failures, which is at least 1. */
    public long delayNanos(int failures) {
        return withinNanos(boundNanos(failures));
    }

    /** Returns a longer delay, between the bound and twice the bound, for errors that only an operator can fix. */
    public long slowDelayNanos(int failures) {
        return boundNanos(failures) + delayNanos(failures);
    }

    /** Returns a random delay between 0 and the given non-negative limit. */
    public long withinNanos(long limitNanos) {
        return random.nextLong(limitNanos + 1);
    }

    /** Returns the upper bound of the delay after the given number of failures. */
    public long boundNanos(int failures) {
        return ExponentialDelay.nanos(base.toNanos(), failures - 1, max.toNanos());
    }
}
