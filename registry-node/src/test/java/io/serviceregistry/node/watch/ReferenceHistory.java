package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.Comparator;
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
        Map<InstanceKey, InstanceView> matching = shown(filter, revision);
        matching.values().removeIf(instance -> !filter.matches(instance));
        return matching;
    }

    /** Returns all instances of the covered services, with the standby flags that a lookup with the filter's selector would give them. */
    private Map<InstanceKey, InstanceView> shown(WatchFilter filter, long revision) {
        Map<InstanceKey, InstanceView> shown = new TreeMap<>();
        CatalogView view = views.get(revision);
        if (view == null) {
            throw new AssertionError("there is no state of revision " + revision);
        }
        view.services(filter.namespace(), "", Integer.MAX_VALUE).stream()
                .filter(service -> filter.covers(service.key()))
                .forEach(service -> {
                    List<InstanceView> all = view.views(service);
                    boolean anyLive = all.stream().filter(filter.selector()).anyMatch(InstanceView::isKnownAlive);
                    all.forEach(instance -> shown.put(instance.instance().key(), instance.besideLive(anyLive)));
                });
        return shown;
    }

    /** Returns the expected watch events after {@code fromRevision}, up to and including {@code toRevision}. */
    List<WatchEvent> events(WatchFilter filter, long fromRevision, long toRevision) {
        List<WatchEvent> events = new ArrayList<>();
        for (ChangeSet set :
                changes.subMap(fromRevision, false, toRevision, true).values()) {
            Map<InstanceKey, InstanceView> before = shown(filter, set.revision() - 1);
            Map<InstanceKey, InstanceView> after = shown(filter, set.revision());
            Map<InstanceKey, ChangeReason> reasons = new TreeMap<>();
            after.forEach((key, instance) -> {
                if (before.containsKey(key) && before.get(key).standby() != instance.standby()) {
                    reasons.put(key, ChangeReason.HELD);
                }
            });
            set.changes().forEach(change -> reasons.put(change.key(), change.reason()));
            reasons.keySet().stream()
                    .map(key -> new InstanceChange(key, before.get(key), after.get(key), reasons.get(key)))
                    .sorted(Comparator.comparingInt(HandoverOrder::rank))
                    .forEachOrdered(change -> WatchEvent.of(
                                    filter,
                                    set.revision(),
                                    change.key(),
                                    change.before(),
                                    change.after(),
                                    change.reason())
                            .ifPresent(events::add));
        }
        return events;
    }
}
