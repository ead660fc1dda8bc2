package io.serviceregistry.client;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A request to set a weight override, for example for a canary. It also applies to instances that register later.
 *
 * @param scope the instances that the override applies to
 * @param weight the weight of each of them, 1 to 1,000,000
 * @param reason a human-readable reason, at most 255 bytes
 * @param owner the person or team responsible for the override, at most 128 bytes
 * @param expiresAfter the registry time until the override expires, at most 30 days, or null for no expiry
 */
public record WeightOverrideRequest(
        WeightScope scope,
        int weight,
        String reason,
        String owner,
        @Nullable Duration expiresAfter) {
    public WeightOverrideRequest {
        Objects.requireNonNull(scope, "scope");
        Objects.requireNonNull(reason, "reason");
        Objects.requireNonNull(owner, "owner");
        if (weight <= 0) {
            throw new IllegalArgumentException(
                    "weight: " + weight + " (expected: > 0; to stop all traffic, drain the instances)");
        }
        if (expiresAfter != null && expiresAfter.toMillis() <= 0) {
            throw new IllegalArgumentException("expiresAfter: " + expiresAfter + " (expected: >= 1 ms)");
        }
    }

    /** Returns a request for an override that lasts until it is cleared. */
    public static WeightOverrideRequest of(WeightScope scope, int weight) {
        return new WeightOverrideRequest(scope, weight, "", "", null);
    }
}
