package io.serviceregistry.node.api.search;

import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.common.ServiceKey;
import org.jspecify.annotations.Nullable;

/**
 * The current instances and the recent losses of a service, which may have no instance left.
 *
 * @param cause why the service is unavailable, or null if it is available or retired
 * @param lastChanged the most recently changed instance, or null if none is registered
 * @param lastChangedWallMillis the wall-clock time of that instance's change, or 0 if the history does not have it
 * @param lastRemoval the latest change if that change removed an instance, and otherwise null
 */
public record ServiceHealth(
        ServiceKey key,
        HealthCounts counts,
        LossCounts losses,
        UnavailableService.@Nullable Cause cause,
        @Nullable Instance lastChanged,
        long lastChangedWallMillis,
        @Nullable ChangeHistoryRecord lastRemoval) {

    /** Returns true if the service is unavailable or has an instance that is not UP, which includes warnings. */
    boolean isUnhealthy() {
        return cause != null || counts.inStatus(EffectiveStatus.UP) < counts.total();
    }

    /** Returns true if the service is unavailable for a cause that raises the alert. */
    boolean raisesAlert() {
        return cause != null && cause != UnavailableService.Cause.MAINTENANCE;
    }

    /** Returns the revision of the latest change, or 0 if none is known. */
    long lastRevision() {
        if (lastRemoval != null) {
            return lastRemoval.revision();
        }
        return lastChanged == null ? 0 : lastChanged.modifiedRevision();
    }

    /** Returns the lost instances as a fraction of the lost and the live ones. */
    double lostShare() {
        return (double) losses.lost() / Math.max(1, losses.lost() + counts.live());
    }
}
