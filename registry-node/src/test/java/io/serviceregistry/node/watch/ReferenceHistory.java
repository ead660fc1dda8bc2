package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Every state and change set of a simulation run, by revision. Watch messages are verified against this reference. */
final class ReferenceHistory {
    private final NavigableMap<Long, CatalogView> views = new TreeMap<>();
    private final NavigableMap<Long, ChangeSet> changes = new TreeMap<>();

    void add(CatalogView view) {
        views.put(view.image().revision(), view);
    }

    void add(ChangeSet set) {
        changes.put(set.revision(), set);
    }

    CatalogView newest() {
        return views.lastEntry().getValue();
    }

    /** Returns the instances that match the filter at a revision. */
    Map<InstanceKey, InstanceView> matching(WatchFilter filter, long revision) {
        Map<InstanceKey, InstanceView> matching = new TreeMap<>();
        CatalogView view = views.get(revision);
        if (view == null) {
            throw new AssertionError("there is no state of revision " + revision);
        }
        view.services(filter.namespace(), "", Integer.MAX_VALUE).stream()
                .filter(service -> filter.covers(service.key()))
                .flatMap(service -> view.views(service).stream())
                .filter(filter::matches)
                .forEach(instance -> matching.put(instance.instance().key(), instance));
        return matching;
    }

    /** Returns the expected watch events after {@code fromRevision}, up to and including {@code toRevision}. */
    List<WatchEvent> events(WatchFilter filter, long fromRevision, long toRevision) {
        List<WatchEvent> events = new ArrayList<>();
        for (ChangeSet set :
                changes.subMap(fromRevision, false, toRevision, true).values()) {
            for (InstanceChange change : set.changes()) {
                if (filter.covers(change.key().service())) {
                    WatchEvent.of(
                                    filter,
                                    set.revision(),
                                    change.key(),
                                    change.before(),
                                    change.after(),
                                    change.reason())
                            .ifPresent(events::add);
                }
            }
        }
        return events;
    }
}
