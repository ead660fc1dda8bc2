package io.serviceregistry.client;

import java.time.Duration;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/**
 * A request to set or edit a weight override, as a weight or as a share of the calls.
 *
 * @param scope the instances that the override applies to
 * @param weight the weight of each of them, 1 to 1,000,000; ignored if there is a share
 * @param sharePercent their total share of the calls, 0 to 100, which the registry maintains while the service scales
 * @param reason a human-readable reason of at most 255 bytes, or null to keep the current one
 * @param owner the person or team responsible for the override, at most 128 bytes
 * @param expiresAfter the lifetime in registry time of at most 30 days, zero for no expiry, or null to keep the current expiry
 * @param ifAvailable true to fail with {@link ErrorReason#LAST_HEALTHY_INSTANCE} instead of leaving the service without a healthy instance
 */
public record TrafficShift(
        WeightScope scope,
        int weight,
        OptionalDouble sharePercent,
        @Nullable String reason,
        String owner,
        @Nullable Duration expiresAfter,
        boolean ifAvailable) {
    public TrafficShift {
        if (expiresAfter != null && !expiresAfter.isZero() && expiresAfter.toMillis() <= 0) {
            throw new IllegalArgumentException("expiresAfter: " + expiresAfter + " (expected: 0, or >= 1 ms)");
        }
    }

    /** Returns a request for a share, on the condition that the service stays available. */
    public static TrafficShift toShare(WeightScope scope, double percent) {
        return new TrafficShift(scope, 0, OptionalDouble.of(percent), null, "", null, true);
    }

    /** Returns a request for a fixed weight, on the condition that the service stays available. */
    public static TrafficShift toWeight(WeightScope scope, int weight) {
        return new TrafficShift(scope, weight, OptionalDouble.empty(), null, "", null, true);
    }

    /** Returns a copy with this reason. */
    public TrafficShift withReason(@Nullable String reason) {
        return new TrafficShift(scope, weight, sharePercent, reason, owner, expiresAfter, ifAvailable);
    }

    /** Returns a copy with this owner. */
    public TrafficShift withOwner(String owner) {
        return new TrafficShift(scope, weight, sharePercent, reason, owner, expiresAfter, ifAvailable);
    }

    /** Returns a copy with this lifetime. */
    public TrafficShift withExpiresAfter(@Nullable Duration expiresAfter) {
        return new TrafficShift(scope, weight, sharePercent, reason, owner, expiresAfter, ifAvailable);
    }

    /** Returns a copy with or without the condition that no service loses its last healthy instance. */
    public TrafficShift withIfAvailable(boolean ifAvailable) {
        return new TrafficShift(scope, weight, sharePercent, reason, owner, expiresAfter, ifAvailable);
    }
}
