package io.serviceregistry.bench.load;

/**
 * The send times of an open-loop load: call {@code i} is due {@code i / callsPerSecond} seconds after the start. Each time is computed from
 * the call number, so rounding errors do not accumulate.
 *
 * @param startNanos the monotonic time of call 0
 */
public record FixedRateSchedule(long startNanos, double callsPerSecond) {
    private static final double NANOS_PER_SECOND = 1e9;

    public FixedRateSchedule {
        if (!(callsPerSecond > 0) || callsPerSecond > NANOS_PER_SECOND) {
            throw new IllegalArgumentException("callsPerSecond: " + callsPerSecond + " (expected: > 0 and <= 1e9)");
        }
    }

    /** Returns the monotonic time at which the call with the given number is due. */
    public long dueNanos(long call) {
        return startNanos + (long) Math.ceil(call * NANOS_PER_SECOND / callsPerSecond);
    }
}
