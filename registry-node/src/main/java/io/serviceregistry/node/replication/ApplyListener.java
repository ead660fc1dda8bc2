package io.serviceregistry.node.replication;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.List;

/**
 * Listener for applied log entries and leader changes. Changes are reported on the apply thread after the view is published, so
 * implementations must hand real work to another thread.
 */
public interface ApplyListener {
    /** Called with the catalog changes of applied commands, in log order. One call may cover many log entries. */
    void onChanges(List<ChangeSet> changes);

    /** Called with the locks, sessions and keys that one log entry changed. */
    default void onTopics(List<ChangeTopic> topics) {}

    /** Called before a snapshot is read. Data that {@link #onRestore} would discard can be freed now. */
    default void beforeRestore() {}

    /** Called after the state was restored from a local or received snapshot. The changes that led to that state are not reported. */
    void onRestore(CatalogView view);

    /** Called when the leader changes; {@code leaderId} is empty if no leader is known. Runs while Ratis holds its locks. */
    void onLeaderChange(String leaderId);

    /** Called on the apply thread when this node is the leader and is ready to propose entries in its own term. */
    void onLeaderReady();
}
