package io.serviceregistry.client.internal.call;

/**
 * The time limits of one call.
 *
 * @param begunNanos the start time of the call, on the scheduler's clock
 * @param deadlineAtNanos the deadline of the whole call, on the scheduler's clock
 * @param attemptNanos the timeout of one attempt, after which another node is tried
 */
record CallLimits(long begunNanos, long deadlineAtNanos, long attemptNanos) {

    CallLimits {
        if (attemptNanos <= 0) {
            throw new IllegalArgumentException("attemptNanos: " + attemptNanos + " (expected: > 0)");
        }
    }
}
