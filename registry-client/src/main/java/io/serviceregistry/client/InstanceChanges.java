package io.serviceregistry.client;

import java.util.List;

/**
 * The changes that a watch receives between two revisions, to be applied as one atomic step.
 *
 * @param fromRevision the revision before the changes
 * @param toRevision the revision after the changes
 * @param coalesced false if {@code events} lists every change in order; true if it has only the net result, with at most one event per
 *     instance, which happens if the watcher has fallen far behind
 * @param events the changes to individual instances
 */
public record InstanceChanges(long fromRevision, long toRevision, boolean coalesced, List<InstanceEvent> events) {

    public InstanceChanges {
        events = List.copyOf(events);
    }
}
