package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.lease.LeaseOwnerChange;
import org.jspecify.annotations.Nullable;

/**
 * The state of one instance before and after a command.
 *
 * @param before null if the instance did not exist
 * @param after null if the instance was removed
 */
public record InstanceChange(
        InstanceKey key,
        @Nullable InstanceView before,
        @Nullable InstanceView after,
        ChangeReason reason) implements LeaseOwnerChange {
    @Override
    public long grantedLeaseId() {
        long leaseId = after == null ? NO_LEASE : after.instance().leaseId();
        return before != null && before.instance().leaseId() == leaseId ? NO_LEASE : leaseId;
    }
}
