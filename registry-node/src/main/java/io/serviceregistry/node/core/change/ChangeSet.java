package io.serviceregistry.node.core.change;

import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.common.Change;
import java.util.List;

/**
 * The change events of one command, which share one revision.
 *
 * @param events the events of all domains, in the order of the domains
 * @param changes the instance changes among the events, sorted by instance key; derived
 */
public record ChangeSet(long revision, long timeMillis, List<Change> events, List<InstanceChange> changes) {
    /** Creates a change set with a copy of the given events. */
    public ChangeSet(long revision, long timeMillis, List<? extends Change> events) {
        this(List.copyOf(events), revision, timeMillis);
    }

    private ChangeSet(List<Change> events, long revision, long timeMillis) {
        this(revision, timeMillis, events, select(events, InstanceChange.class));
    }

    /** Returns the events of one type. */
    public <C extends Change> List<C> events(Class<C> type) {
        return select(events, type);
    }

    @SuppressWarnings("unchecked") // the list is immutable, and is cast only if all its elements have the type
    private static <C extends Change> List<C> select(List<Change> events, Class<C> type) {
        for (int i = 0; i < events.size(); i++) {
            if (!type.isInstance(events.get(i))) {
                return events.stream().filter(type::isInstance).map(type::cast).toList();
            }
        }
        return (List<C>) events;
    }
}
