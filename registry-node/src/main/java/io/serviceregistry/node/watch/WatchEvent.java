package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.feed.InstanceSizeEstimator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A change of one instance, as seen through the filter of a watch.
 *
 * @param revision the revision of the change, or of the last change if several are coalesced
 * @param instance the instance after the change, or null if it was removed or no longer matches
 * @param previousStatus the status before the change, or null if the instance did not exist
 */
public record WatchEvent(
        Kind kind,
        long revision,
        InstanceKey key,
        @Nullable InstanceView instance,
        @Nullable EffectiveStatus previousStatus,
        ChangeReason reason) {
    /** The effect of a change on the set of instances that match a watch filter. */
    public enum Kind {
        /** The instance matches the filter now, but did not before. */
        JOINED,
        /** The instance matches the filter both before and after the change. */
        CHANGED,
        /** The instance no longer matches the filter, because it was removed or changed. */
        LEFT
    }

    /** Returns the event for a change of an instance, or empty if the instance matches the filter neither before nor after. */
    static Optional<WatchEvent> of(
            WatchFilter filter,
            long revision,
            InstanceKey key,
            @Nullable InstanceView before,
            @Nullable InstanceView after,
            ChangeReason reason) {
        boolean matched = filter.matches(before);
        boolean matches = filter.matches(after);
        if (!matched && !matches) {
            return Optional.empty();
        }
        Kind kind = !matches ? Kind.LEFT : matched ? Kind.CHANGED : Kind.JOINED;
        return Optional.of(new WatchEvent(
                kind, revision, key, matches ? after : null, before == null ? null : before.status(), reason));
    }

    /** Returns the estimated encoded size in bytes. An event without an instance still carries the key. */
    int estimatedBytes() {
        return Math.max(InstanceSizeEstimator.FIXED_BYTES, InstanceSizeEstimator.of(instance));
    }
}
