package io.serviceregistry.client.balance;

import io.serviceregistry.internal.ExponentialDelay;
import java.time.Duration;
import java.util.Objects;

/**
 * The thresholds and limits of {@link OutlierEjection}.
 *
 * @param consecutiveFailures the number of consecutive failed calls that ejects an instance, at least 1
 * @param base the duration of the first ejection
 * @param longest the maximum duration of an ejection, at most one day; each consecutive ejection doubles the duration up to this limit
 * @param maxShare the maximum fraction of instances that are ejected at once, 0 to 1; at least one instance always remains
 */
public record OutlierLimits(int consecutiveFailures, Duration base, Duration longest, double maxShare) {

    private static final Duration MAX_TIME = Duration.ofDays(1); // for longer, use a status override

    /**
     * The default limits: five consecutive failures eject an instance for 10 s, doubling up to 5 min, and at most half of the instances are
     * ejected. They are modeled on Envoy's, but its limit of 10% would never eject an instance of a service with three.
     */
    public static final OutlierLimits DEFAULT =
            new OutlierLimits(5, Duration.ofSeconds(10), Duration.ofMinutes(5), 0.5);

    public OutlierLimits {
        Objects.requireNonNull(base, "base");
        Objects.requireNonNull(longest, "longest");
        if (consecutiveFailures < 1) {
            throw new IllegalArgumentException("consecutiveFailures: " + consecutiveFailures + " (expected: >= 1)");
        }
        if (base.isNegative() || base.isZero() || longest.compareTo(base) < 0 || longest.compareTo(MAX_TIME) > 0) {
            throw new IllegalArgumentException(
                    "base: " + base + ", longest: " + longest + " (expected: 0 < base <= longest <= " + MAX_TIME + ')');
        }
        if (!(maxShare >= 0 && maxShare <= 1)) {
            throw new IllegalArgumentException("maxShare: " + maxShare + " (expected: 0..1)");
        }
    }

    /** Returns a copy of these limits that ejects an instance after the given number of consecutive failures. */
    public OutlierLimits withConsecutiveFailures(int consecutiveFailures) {
        return new OutlierLimits(consecutiveFailures, base, longest, maxShare);
    }

    /** Returns a copy of these limits with the given first and maximum ejection durations. */
    public OutlierLimits withTimes(Duration base, Duration longest) {
        return new OutlierLimits(consecutiveFailures, base, longest, maxShare);
    }

    /** Returns a copy of these limits with the given maximum fraction of ejected instances. */
    public OutlierLimits withMaxShare(double maxShare) {
        return new OutlierLimits(consecutiveFailures, base, longest, maxShare);
    }

    /** Returns the duration of the n-th consecutive ejection, counting from 1. */
    long ejectionNanos(int number) {
        return ExponentialDelay.nanos(base.toNanos(), number - 1, longest.toNanos());
    }

    /** Returns how many of the given number of instances may be ejected at once. */
    int maxEjected(int instances) {
        return Math.max(0, Math.min((int) (instances * maxShare), instances - 1));
    }
}
