package io.serviceregistry.internal;

/** Computes the delays that double with each failure. Callers add their own jitter. */
public final class ExponentialDelay {
    private ExponentialDelay() {}

    /** Returns {@code firstNanos}, which must be positive, doubled for each earlier failure up to {@code maxNanos}. Never overflows. */
    public static long nanos(long firstNanos, int earlierFailures, long maxNanos) {
        int doublings = Math.max(0, earlierFailures);
        return doublings < Long.numberOfLeadingZeros(firstNanos)
                ? Math.min(maxNanos, firstNanos << doublings)
                : maxNanos;
    }
}
