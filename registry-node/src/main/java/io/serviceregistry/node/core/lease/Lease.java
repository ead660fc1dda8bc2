package io.serviceregistry.node.core.lease;

import io.serviceregistry.node.core.common.Fingerprint;

/**
 * A lease, which keeps its owner alive for as long as it is renewed.
 *
 * @param id the fencing token: allocated from a replicated counter, and never reused
 * @param ttlMillis the TTL, or {@link #NO_TTL} if no renewals are expected
 * @param deadlineMillis the registry time of the last renewal plus the TTL, or {@link #NO_DEADLINE} if there is no TTL
 * @param renewals the number of renewals, which lets apply detect an expiry command that predates a renewal
 */
public record Lease(long id, LeaseOwner owner, long ttlMillis, long deadlineMillis, long renewals)
        implements Fingerprint.Part {
    public static final long NO_TTL = 0;
    public static final long NO_DEADLINE = Long.MAX_VALUE;

    /** Returns a new lease with its deadline one TTL from now. */
    public static Lease granted(long id, LeaseOwner owner, long ttlMillis, long nowMillis) {
        return new Lease(id, owner, ttlMillis, deadline(ttlMillis, nowMillis), 0);
    }

    /** Returns a renewed copy with its deadline one TTL from now. */
    public Lease renewed(long nowMillis) {
        return new Lease(id, owner, ttlMillis, deadline(ttlMillis, nowMillis), renewals + 1);
    }

    /**
     * Returns the earliest registry time at which the lease may expire. A new leader's grace period extends the deadline, but by at most
     * one TTL, so that repeated leader changes cannot keep a dead owner alive forever.
     */
    public long expiresAtMillis(long graceUntilMillis) {
        if (deadlineMillis == NO_DEADLINE) {
            return NO_DEADLINE;
        }
        return Math.max(deadlineMillis, Math.min(graceUntilMillis, deadlineMillis + ttlMillis));
    }

    private static long deadline(long ttlMillis, long nowMillis) {
        return ttlMillis == NO_TTL ? NO_DEADLINE : nowMillis + ttlMillis;
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        addRenewalTo(addGrantTo(fingerprint));
    }

    /** Adds the fields that no renewal changes to a fingerprint, and returns that fingerprint. */
    public Fingerprint addGrantTo(Fingerprint fingerprint) {
        return fingerprint.add(id).add(owner).add(ttlMillis);
    }

    /** Adds the other fields to a fingerprint, and returns that fingerprint. */
    public Fingerprint addRenewalTo(Fingerprint fingerprint) {
        return fingerprint.add(deadlineMillis).add(renewals);
    }
}
