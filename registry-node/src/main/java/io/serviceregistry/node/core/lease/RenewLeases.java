package io.serviceregistry.node.core.lease;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import java.util.Arrays;

/**
 * Renews a batch of leases: all renewals that one node received in one tick.
 *
 * <p>This is not a record because it stores the ids in an array: there can be tens of thousands, many times per second.
 */
public final class RenewLeases implements Command {
    /** Maximum number of leases per command. With deltas of up to five bytes each, a command fills half of the 1 MB entry limit. */
    public static final int MAX_LEASES = 100_000;

    /** The value of {@link #policyBefore} that skips the check for changed permissions. */
    public static final long ANY_POLICY = 0;

    private final long[] leaseIds;
    private final long policyBefore;

    /** Creates a command for the given lease ids, which must be strictly ascending. Takes ownership of the array. */
    public RenewLeases(long[] leaseIds) {
        this(leaseIds, ANY_POLICY);
    }

    /** Creates a command that is rejected if the access policy changed at or after the given revision. */
    public RenewLeases(long[] leaseIds, long policyBefore) {
        if (leaseIds.length > MAX_LEASES) {
            throw new IllegalArgumentException("leaseIds.length: " + leaseIds.length + " (expected: <= 100000)");
        }
        for (int i = 1; i < leaseIds.length; i++) {
            if (leaseIds[i] <= leaseIds[i - 1]) {
                throw new IllegalArgumentException(
                        "leaseIds[" + i + "]: " + leaseIds[i] + " (expected: > " + leaseIds[i - 1] + ')');
            }
        }
        this.leaseIds = leaseIds;
        this.policyBefore = policyBefore;
    }

    /**
     * Returns the revision before which the access policy must have last changed. The command carries no callers: the receiving node has
     * authorized them, and apply rejects the command if the policy has changed since.
     */
    public long policyBefore() {
        return policyBefore;
    }

    @Override
    public int requiredLevel() {
        return policyBefore == ANY_POLICY ? FeatureLevel.FIRST : FeatureLevel.ACCESS_CONTROL;
    }

    /** Returns the number of leases. */
    public int size() {
        return leaseIds.length;
    }

    public long leaseId(int index) {
        return leaseIds[index];
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(2).add(leaseIds.length);
        for (long leaseId : leaseIds) {
            fingerprint.add(leaseId);
        }
        if (policyBefore != ANY_POLICY) {
            fingerprint.add(policyBefore);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RenewLeases that
                && Arrays.equals(leaseIds, that.leaseIds)
                && policyBefore == that.policyBefore;
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(leaseIds);
    }

    @Override
    public String toString() {
        return "RenewLeases" + Arrays.toString(leaseIds);
    }
}
