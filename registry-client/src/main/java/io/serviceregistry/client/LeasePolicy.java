package io.serviceregistry.client;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Defines when the lease of an instance expires and when the expired instance is removed. Durations are whole milliseconds of registry
 * time, the cluster's replicated clock, which pauses while the cluster cannot process renewals.
 *
 * @param ttl the time without a renewal after which the lease expires, 1 s to 24 h. If null, the lease needs no renewals and the instance
 *     stays until it is deregistered
 * @param removeAfter the delay between expiry and removal, 0 to 7 days, or null to never remove an expired instance
 */
public record LeasePolicy(@Nullable Duration ttl, @Nullable Duration removeAfter) {

    /** The default policy: the lease expires after 15 s without a renewal, and the instance is removed 60 s later. */
    public static final LeasePolicy DEFAULT = new LeasePolicy(Duration.ofSeconds(15), Duration.ofSeconds(60));

    public LeasePolicy {
        if (ttl != null && ttl.toMillis() <= 0) {
            throw new IllegalArgumentException("ttl: " + ttl + " (expected: > 0)");
        }
        if (removeAfter != null && removeAfter.isNegative()) {
            throw new IllegalArgumentException("removeAfter: " + removeAfter + " (expected: >= 0)");
        }
    }

    /**
     * Returns a policy with the given TTL and the default removal delay of 60 s.
     *
     * @throws IllegalArgumentException if {@code ttl} is less than 1 ms
     */
    public static LeasePolicy ofTtl(Duration ttl) {
        return new LeasePolicy(ttl, DEFAULT.removeAfter);
    }

    /** Returns a policy for an instance that needs no renewals and stays registered until it is deregistered. */
    public static LeasePolicy withoutTtl() {
        return new LeasePolicy(null, DEFAULT.removeAfter);
    }

    /**
     * Returns a copy of this policy with the given delay between lease expiry and removal. Zero removes the instance on expiry.
     *
     * @throws IllegalArgumentException if {@code removeAfter} is negative
     */
    public LeasePolicy withRemoveAfter(Duration removeAfter) {
        return new LeasePolicy(ttl, removeAfter);
    }

    /** Returns a copy of this policy that never removes an instance whose lease has expired. */
    public LeasePolicy withoutRemoval() {
        return new LeasePolicy(ttl, null);
    }
}
