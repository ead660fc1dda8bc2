package io.serviceregistry.client.internal.call;

/**
 * The time limits of one call.
 *
 * @param startNanos the start time of the call, on the scheduler's clock
 * @param deadlineAtNanos the deadline of the whole call, on the scheduler's clock
 * @param attemptNanos the initial timeout of one attempt, after which another node is tried too
 */
record CallTimeLimits(long startNanos, long deadlineAtNanos, long attemptNanos) {

    CallTimeLimits {
        if (attemptNanos <= 0) {
            throw new IllegalArgumentException("attemptNanos: " + attemptNanos + " (expected: > 0)");
        }
    }
}
