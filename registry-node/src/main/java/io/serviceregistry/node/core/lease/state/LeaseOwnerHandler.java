package io.serviceregistry.node.core.lease.state;

import io.serviceregistry.node.core.lease.ExpiryPolicy;
import io.serviceregistry.node.core.lease.Lease;

/** Applies the life cycle of leases to one type of owner. Owners with {@link ExpiryPolicy#FINAL} need only {@link #onRemoved}. */
public interface LeaseOwnerHandler {
    /** Removes the owner of an expired lease. The lease domain then removes the lease. */
    void onRemoved(Lease lease);

    /** Returns true if a lease with {@link ExpiryPolicy#FINAL} cannot be renewed, and is kept only until it expires. */
    default boolean isRevoked(Lease lease) {
        return false;
    }

    /** Marks the owner as expired. */
    default void onExpired(Lease lease) {}

    /** Returns true if the owner is marked as expired. */
    default boolean isExpired(Lease lease) {
        return false;
    }

    /** Marks an expired owner as live again, after a late renewal. */
    default void onRevived(Lease lease) {}

    /** Returns true if the owner has expired and its removal delay has passed. */
    default boolean isRemovable(Lease lease) {
        return isExpired(lease);
    }

    /** Returns true if self-preservation currently prevents the removal of the owner. */
    default boolean isPreserved(Lease lease) {
        return false;
    }

    /** Called after a batch of renewals has revived at least one lease. */
    default void afterRevivals() {}

    /** Called before a batch of leases is expired. */
    default void beforeExpiries() {}

    /** Called after a batch of leases has expired, and before any is removed, so that self-preservation can prevent the removal. */
    default void afterExpiries() {}
}
