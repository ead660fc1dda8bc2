package io.serviceregistry.node.feed;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.common.Change;

/**
 * An event that marks a mirror's change set as the net effect of all remote revisions after {@code fromRevision}, up to its own.
 *
 * <p>The change set is correct only for a reader that has the content of {@code fromRevision}. A watch that resumes from a revision
 * strictly between the two, which it may have received from another node, needs a new snapshot: an instance that was added and removed
 * within the range has no event. For the same reason, such a change set is published even if it has no instance changes.
 */
public record CoalescedRevisions(long fromRevision) implements Change {

    /** Returns true if the change set has this event. */
    public static boolean isIn(ChangeSet set) {
        return set.events().size() > set.changes().size()
                && set.events().stream().anyMatch(CoalescedRevisions.class::isInstance);
    }
}
