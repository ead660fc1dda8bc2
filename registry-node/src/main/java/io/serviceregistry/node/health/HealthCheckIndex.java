package io.serviceregistry.node.health;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** An index of the health checks in the catalog. Confined to the health check thread. */
final class HealthCheckIndex {

    private final Map<InstanceKey, Instance> checked = new HashMap<>();
    private final Set<HealthCheckDefinition> probed = new HashSet<>();
    private final HealthCheckCounters counts;

    HealthCheckIndex(HealthCheckCounters counts) {
        this.counts = counts;
    }

    /** Returns true if the changed instance has or had a health check. */
    static boolean isAffectedBy(InstanceChange change) {
        return hasChecks(change.before()) || hasChecks(change.after());
    }

    /** Returns the instances that have health checks in the index or in the view. */
    Stream<InstanceKey> keysToRebuild(CatalogView view) {
        return Stream.concat(
                List.copyOf(checked.keySet()).stream(),
                view.image().services().values().stream()
                        .flatMap(service -> service.instances().values().stream())
                        .filter(instance -> !instance.spec().checks().isEmpty())
                        .map(Instance::key));
    }

    /** Reads an instance from the view, and reports the probed checks that were added or removed. */
    void refresh(InstanceKey key, CatalogView view, Consumer<HealthCheckDefinition> onAddedOrRemoved) {
        Instance now = view.find(key)
                .filter(HealthCheckIndex::hasChecks)
                .map(InstanceView::instance)
                .orElse(null);
        replace(key, now, onAddedOrRemoved);
    }

    /** Removes an instance, so that its checks start anew if the next {@link #refresh} finds that it has returned. */
    void remove(InstanceKey key, Consumer<HealthCheckDefinition> onRemoved) {
        replace(key, null, onRemoved);
    }

    private void replace(InstanceKey key, @Nullable Instance now, Consumer<HealthCheckDefinition> onAddedOrRemoved) {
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

    Set<HealthCheckDefinition> probed() {
        return Collections.unmodifiableSet(probed);
    }

    Optional<HealthCheckDefinition> find(InstanceKey key, long fingerprint) {
        return Stream.ofNullable(checked.get(key))
                .flatMap(instance -> HealthCheckDefinition.of(instance).stream()
                        .filter(check -> check.fingerprint(instance.leaseId()) == fingerprint))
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
