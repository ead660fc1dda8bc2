package io.serviceregistry.node.health;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An index of the health checks in the catalog. The apply thread only marks changed instances as dirty. The health check thread re-reads
 * them from the view, and owns all other state. The whole catalog is re-read after a snapshot is installed, or if too many instances are
 * dirty.
 */
final class HealthCheckIndex {
    private static final int MAX_DIRTY = 100_000; // beyond this, a full scan is as fast

    private final Set<InstanceKey> dirty = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean allDirty = new AtomicBoolean();
    private final Map<InstanceKey, Instance> checked = new HashMap<>();
    private final Set<HealthCheckDefinition> probed = new HashSet<>();
    private final HealthCheckCounters counts;

    HealthCheckIndex(HealthCheckCounters counts) {
        this.counts = counts;
    }

    /** Marks changed instances that have health checks as dirty, and returns true if there were any. Called on the apply thread. */
    boolean markDirty(List<ChangeSet> sets) {
        boolean any = false;
        for (ChangeSet set : sets) {
            for (InstanceChange change : set.changes()) {
                if (hasChecks(change.before()) || hasChecks(change.after())) {
                    any = true;
                    if (dirty.size() < MAX_DIRTY) {
                        dirty.add(change.key());
                    } else {
                        markAllDirty();
                    }
                }
            }
        }
        return any;
    }

    void markAllDirty() {
        allDirty.set(true);
    }

    /** Re-reads each dirty instance from a view taken after it was marked, and reports the probed checks that were added or removed. */
    void refresh(Supplier<CatalogView> views, Consumer<HealthCheckDefinition> onAddedOrRemoved) {
        if (allDirty.getAndSet(false)) {
            dirty.addAll(checked.keySet());
            views.get().image().services().values().stream()
                    .flatMap(service -> service.instances().values().stream())
                    .filter(instance -> !instance.spec().checks().isEmpty())
                    .forEach(instance -> dirty.add(instance.key()));
        }
        for (InstanceKey key : dirty) {
            dirty.remove(key);
            Instance now = views.get()
                    .find(key)
                    .filter(HealthCheckIndex::hasChecks)
                    .map(InstanceView::instance)
                    .orElse(null);
            List<HealthCheckDefinition> before = count(now == null ? checked.remove(key) : checked.put(key, now), -1);
            List<HealthCheckDefinition> after = count(now, 1);
            for (HealthCheckDefinition check : before) {
                if (!after.contains(check) && probed.remove(check)) {
                    onAddedOrRemoved.accept(check);
                }
            }
            for (HealthCheckDefinition check : after) {
                if (probed.add(check)) {
                    onAddedOrRemoved.accept(check);
                }
            }
        }
    }

    Set<HealthCheckDefinition> probed() {
        return Collections.unmodifiableSet(probed);
    }

    Optional<HealthCheckDefinition> find(InstanceKey key, long fingerprint) {
        return Stream.ofNullable(checked.get(key))
                .flatMap(instance -> HealthCheckDefinition.of(instance).stream())
                .filter(check -> check.fingerprint() == fingerprint)
                .findFirst();
    }

    /** Adds {@code sign} to the status counters for each health check of an instance, and returns its checks that have a probe. */
    private List<HealthCheckDefinition> count(@Nullable Instance instance, int sign) {
        if (instance == null) {
            return List.of();
        }
        instance.spec().checks().forEach(check -> counts.checks(check.status()).add(sign));
        return HealthCheckDefinition.of(instance);
    }

    private static boolean hasChecks(@Nullable InstanceView view) {
        return view != null && !view.instance().spec().checks().isEmpty();
    }
}
