package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.AccessRefusedException;

/** Receives the results of a lease's renewals. Called on the scheduler's thread. */
public interface RenewalListener {

    /**
     * Returns true if a late renewal cannot restore the lease. The renewer then stays connected to the next node, and tries it early even
     * in a slow cluster.
     */
    default boolean isLossFinal() {
        return false;
    }

    /** Called when the lease was renewed. {@code recovered} is true if it had already expired. */
    void onRenewed(long leaseId, boolean recovered);

    /**
     * Called when no node renewed the lease. Retries continue. {@code lastRenewedNanos} is the send time of the last successful renewal.
     */
    void onUnreachable(long leaseId, long lastRenewedNanos);

    /** Called when all nodes deny access, followed by {@link #onUnreachable}. Retries continue. */
    default void onDenied(long leaseId, AccessRefusedException denial) {}

    /** Called when a newer registration has replaced the instance. The lease is no longer renewed. */
    void onReplaced(long leaseId);

    /** Called when the registry no longer has the lease. The lease is no longer renewed. */
    void onLeaseUnknown(long leaseId);
}
