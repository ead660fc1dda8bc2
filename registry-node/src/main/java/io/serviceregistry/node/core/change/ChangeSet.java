package io.serviceregistry.node.core.change;

import io.serviceregistry.node.core.catalog.InstanceChange;
import java.util.List;

/** All instance changes made by one command, which share one revision. Sorted by instance key; empty if only permissions changed. */
public record ChangeSet(long revision, long timeMillis, List<InstanceChange> changes) {
    public ChangeSet {
        changes = List.copyOf(changes);
    }
}
