package io.serviceregistry.node.core.command;

import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.Fingerprint;
import java.util.Arrays;

/**
 * Renews leases: everything that arrived at one node in one tick.
 *
 * <p>Not a record, because its ids are an array: there may be tens of thousands, many times a second.
 */
public final class RenewLeases implements Command {
    /** With differences of up to five bytes each, keeps the command at half of the 1 MB entry limit. */
    public static final int MAX_LEASES = 100_000;

    /** For {@link #rightsBefore}: whatever the rights are. */
    public static final long ANY_RIGHTS = 0;

    private final long[] leaseIds;
    private final long rightsBefore;

    /** Renews the given leases, ascending and different; the array is the command's own from now on. */
    public RenewLeases(long[] leaseIds) {
        this(leaseIds, ANY_RIGHTS);
    }

    /** The same, unless rights have changed. */
    public RenewLeases(long[] leaseIds, long rightsBefore) {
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
        this.rightsBefore = rightsBefore;
    }

    /**
     * The command names no callers: their node has judged them, by rights that changed last before this revision. Apply refuses it when they
     * have changed since.
     */
    public long rightsBefore() {
        return rightsBefore;
    }

    @Override
    public int requiredLevel() {
        return rightsBefore == ANY_RIGHTS ? FeatureLevel.FIRST : FeatureLevel.RIGHTS;
    }

    /** How many leases. */
    public int size() {
        return leaseIds.length;
    }

    /** The lease at a place, 0..size()-1. */
    public long leaseId(int index) {
        return leaseIds[index];
    }

    @Override
    public <R> R accept(Visitor<R> visitor) {
        return visitor.renew(this);
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(2).add(leaseIds.length);
        for (long leaseId : leaseIds) {
            fingerprint.add(leaseId);
        }
        if (rightsBefore != ANY_RIGHTS) {
            fingerprint.add(rightsBefore);
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof RenewLeases that
                && Arrays.equals(leaseIds, that.leaseIds)
                && rightsBefore == that.rightsBefore;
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
