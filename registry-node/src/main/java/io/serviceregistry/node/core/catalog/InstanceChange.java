package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.lease.LeaseOwnerChange;
import java.util.List;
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

    /** Returns the exclusive tags that the instance holds after this change, and did not hold before. */
    public List<String> gainedTags() {
        return heldOnlyBy(after, before);
    }

    /** Returns the exclusive tags that the instance held before this change, and no longer holds. */
    public List<String> lostTags() {
        return heldOnlyBy(before, after);
    }

    private static List<String> heldOnlyBy(@Nullable InstanceView one, @Nullable InstanceView other) {
        List<String> held = one == null ? List.of() : one.instance().spec().heldTags();
        return held.isEmpty() || other == null
                ? held
                : held.stream()
                        .filter(tag -> !other.instance().spec().heldTags().contains(tag))
                        .toList();
    }

    /**
     * Returns true if the lease expired with this change. An instance without a removal delay, such as a Eureka instance, is removed by the
     * same command, so its only change has the reason {@code EXPIRED}. If it also had a check that would remove it, that counts as the cause.
     */
    public boolean isLeaseExpiry() {
        return reason == ChangeReason.LAPSED
                || (reason == ChangeReason.EXPIRED
                        && before != null
                        && !before.instance().expired()
                        && before.instance().spec().checks().stream().noneMatch(HealthCheck::isPendingRemoval));
    }
}
