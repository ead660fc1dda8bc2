package io.serviceregistry.node.core.lease;

import io.serviceregistry.node.core.common.Change;

/** A change event of a lease owner. The leader schedules the expiry of the leases that these events report as granted. */
public interface LeaseOwnerChange extends Change {
    /** The value of {@link #grantedLeaseId} if the change granted no lease. */
    long NO_LEASE = 0;

    /** Returns the id of the lease that this change granted, or {@link #NO_LEASE}. */
    long grantedLeaseId();
}
