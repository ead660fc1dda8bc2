package io.serviceregistry.node.replica;

import io.serviceregistry.node.core.change.ChangeSet;
import java.util.List;

/** Keeps something that is derived from the catalog. Told on the thread of apply, once the view is published: it only hands over. */
public interface ChangeFollower {
    /** Commands changed the catalog, in this order. */
    void changed(List<ChangeSet> changes);

    /** The state was read from a snapshot: anything may have changed. */
    void restored();
}
