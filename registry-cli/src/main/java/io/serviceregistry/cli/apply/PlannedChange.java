package io.serviceregistry.cli.apply;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The decision about one resource.
 *
 * @param resource the desired resource, or the stored one for a deletion
 * @param current the stored resource on which the decision is based, or null if there was none
 * @param reason an explanation for the user, or empty
 */
public record PlannedChange(
        Action action, ManagedResource resource, @Nullable ManagedResource current, String reason) {

    /** What happens to a resource. */
    public enum Action {
        CREATE,
        UPDATE,
        DELETE,
        /** No difference is visible, but the resource has secrets. Writing it results in {@link #UPDATE} or {@link #UNCHANGED}. */
        VERIFY,
        UNCHANGED,
        /** The resource is left as it is. */
        SKIP,
        /** The resource must not be written, which prevents all changes. */
        CONFLICT,
        /** The write was rejected, or its outcome is indeterminate. */
        FAIL;

        public boolean isWrite() {
            return this == CREATE || this == UPDATE || this == DELETE || this == VERIFY;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns the same change with another decision. */
    PlannedChange as(Action newAction, String newReason) {
        return new PlannedChange(newAction, resource, current, newReason);
    }

    /** Returns true if the stored resource equals that of a set, but lacks its ownership mark. */
    public boolean leavesUnowned() {
        return action == Action.UNCHANGED && resource.isOwned() && current != null && !current.isOwned();
    }

    /** Returns true if the cluster is known to differ from the source. */
    public boolean isDrift() {
        return (action != Action.UNCHANGED && action != Action.VERIFY) || leavesUnowned();
    }

    public ResourceId id() {
        return resource.id();
    }
}
