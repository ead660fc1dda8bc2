package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.LeaseRecord;

/** The model's formula for the earliest expiry time of a lease. */
final class LeaseExpiryRule {
    private LeaseExpiryRule() {}

    /** Returns the earliest registry time at which a lease may expire, or {@code Long.MAX_VALUE} if it has no TTL. */
    static long expiresAt(LeaseRecord lease, long graceUntilMillis) {
        if (!lease.hasDeadlineMillis()) {
            return Long.MAX_VALUE;
        }
        long deadline = lease.getDeadlineMillis();
        return Math.max(deadline, Math.min(graceUntilMillis, deadline + lease.getTtlMillis()));
    }
}
