package io.serviceregistry.node.replica;

import io.serviceregistry.node.core.change.ChangeSet;
import java.util.List;

/**
 * Listener for components that derive data from the catalog. Called on the apply thread after the view is published, so it must not block.
 */
public interface CatalogListener {
    /** Called with the catalog changes of applied commands, in log order. */
    void onChanges(List<ChangeSet> changes);

    /** Called after the state was restored from a snapshot, so any part of the catalog may have changed. */
    void onRestore();
}
