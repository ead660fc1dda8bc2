package io.serviceregistry.node.feed;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;

/**
 * Receives catalog changes from a {@link ChangeFeed}. The callbacks run on the executor of the subscription, one at a time and in revision
 * order, after the changes have become readable.
 */
public interface ChangeSubscriber {

    /** Returns true if the change set should be delivered, so that others cost no hand-off. A fast check that runs on the apply thread. */
    default boolean accepts(ChangeSet changes) {
        return true;
    }

    /**
     * Called with the next change sets.
     *
     * @param view the catalog after these changes. It is at the revision of the last one, unless later ones were not accepted
     */
    void onChanges(List<ChangeSet> changes, CatalogView view);

    /**
     * Called instead of changes that cannot be delivered: the state was restored from a snapshot, the subscriber fell too far behind, or a
     * callback threw an exception. The subscriber must rebuild its data from the view. Later changes follow the view's revision.
     */
    default void onReset(CatalogView view) {}
}
