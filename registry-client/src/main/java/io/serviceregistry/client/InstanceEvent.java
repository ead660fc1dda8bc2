package io.serviceregistry.client;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A change to one instance, as seen through the filter of a watch.
 *
 * @param kind the effect on the set of matching instances
 * @param revision the revision of the change, or of the last change if several were coalesced
 * @param key the key of the instance
 * @param instance the instance after the change, without the fields that each renewal changes; null if it no longer matches
 * @param previousStatus the status before the change, or null if the instance did not exist. For coalesced changes, the status before the
 *     first one in which the instance matched
 * @param reason the cause of the change
 */
public record InstanceEvent(
        Kind kind,
        long revision,
        InstanceKey key,
        @Nullable Instance instance,
        @Nullable EffectiveStatus previousStatus,
        ChangeReason reason) {

    /** The effect of an event on the set of instances that match a watch. */
    public enum Kind {
        /** The instance now matches the watch, and did not before. */
        JOINED,
        /** The instance changed and still matches the watch. */
        CHANGED,
        /** The instance no longer matches the watch, because it was removed or changed. */
        LEFT,
        /**
         * An event kind added in a newer registry version than this client library supports. The set of matching instances is still
         * correct.
         */
        UNRECOGNIZED
    }

    public InstanceEvent {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(key, "key");
        Objects.requireNonNull(reason, "reason");
    }

    /** Returns the instance after the change, or empty if it no longer matches the watch. */
    public Optional<Instance> after() {
        return Optional.ofNullable(instance);
    }
}
