package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.common.Change;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.watch.RetentionChange.Candidates;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Follows the live and the retained instances of the services in self-preservation, and adds a {@link RetentionChange} to each change set
 * that affects one. A service is read in full once, and then costs logarithmic time per change. Not thread-safe.
 */
final class RetentionTracker {
    private final Map<ServiceKey, Candidates> services = new HashMap<>();

    /** Returns the next change sets with their retention changes. {@code view} is the catalog after the last one. */
    List<ChangeSet> annotate(List<ChangeSet> sets, CatalogView view) {
        trackAffected(sets, view);
        if (services.isEmpty()) {
            return sets;
        }
        List<ChangeSet> annotated = new ArrayList<>(sets.size());
        sets.forEach(set -> annotated.add(apply(set)));
        services.keySet().removeIf(service -> !view.isPreserved(service));
        return annotated;
    }

    /** Forgets all services, because the next change set does not follow the last one. */
    void clear() {
        services.clear();
    }

    private ChangeSet apply(ChangeSet set) {
        Map<ServiceKey, Candidates> before = new HashMap<>();
        Map<ServiceKey, Candidates> after = new HashMap<>();
        for (InstanceChange change : set.changes()) {
            ServiceKey service = change.key().service();
            Candidates current = services.get(service);
            if (current != null) {
                Candidates next = current.with(change.key().instanceId(), change.after());
                before.putIfAbsent(service, current);
                after.put(service, next);
                services.put(service, next);
            }
        }
        if (before.isEmpty()) {
            return set;
        }
        List<Change> events = new ArrayList<>(set.events());
        events.add(new RetentionChange(set.changes(), before, after));
        return new ChangeSet(set.revision(), set.timeMillis(), List.copyOf(events), set.changes());
    }

    /** Starts to follow the affected services that are new, in their state before the change sets: reads the view, and undoes the changes. */
    private void trackAffected(List<ChangeSet> sets, CatalogView view) {
        Map<ServiceKey, Candidates> added = new HashMap<>();
        for (ChangeSet set : sets) {
            for (InstanceChange change : set.changes()) {
                ServiceKey service = change.key().service();
                if ((view.isPreserved(service) || isPreserved(change.before()) || isPreserved(change.after()))
                        && !services.containsKey(service)) {
                    added.computeIfAbsent(service, first -> Candidates.of(view.instancesOf(service)));
                }
            }
        }
        for (int i = sets.size() - 1; i >= 0 && !added.isEmpty(); i--) {
            for (InstanceChange change : sets.get(i).changes()) {
                added.computeIfPresent(
                        change.key().service(),
                        (service, later) -> later.with(change.key().instanceId(), change.before()));
            }
        }
        services.putAll(added);
    }

    private static boolean isPreserved(@Nullable InstanceView instance) {
        return instance != null && instance.preserved();
    }
}
