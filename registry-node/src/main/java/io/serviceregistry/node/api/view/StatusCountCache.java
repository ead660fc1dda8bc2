package io.serviceregistry.node.api.view;

import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Counts the instances of a service by status, reading only those that changed since the last count. Thread-safe. */
public final class StatusCountCache {
    /** A listing reads all services in turn, so in a larger catalog each would be evicted before it is read again. */
    private static final int MAX_CATALOG_SIZE = 125_000;
    /** Enough for {@link #MAX_CATALOG_SIZE} instances. */
    private static final long MAX_BYTES = 24 << 20;
    /** A smaller service is counted about as fast as it is looked up. */
    private static final int MIN_CACHED_INSTANCES = 12;

    /**
     * The instance counts of a service.
     *
     * @param byStatus omits the statuses that no instance has
     * @param healthy the number of instances that get calls
     */
    public record Counts(Map<EffectiveStatus, Integer> byStatus, int healthy) {}

    private record Key(String remoteName, ServiceKey service) {}

    private final InstanceRowCache<Key, EffectiveStatus> cache = new InstanceRowCache<>(MAX_BYTES, key -> 0);

    /** Returns the counts of a service, which must come from the given view. */
    public Counts of(AuthorizedReadView from, Service service) {
        Map<EffectiveStatus, Integer> counts = new EnumMap<>(EffectiveStatus.class);
        int retained = 0;
        if (service.instances().size() < MIN_CACHED_INSTANCES || from.view().size() > MAX_CATALOG_SIZE) {
            for (InstanceView instance : from.view().views(service)) {
                counts.merge(instance.status(), 1, Integer::sum);
                retained += instance.isRetained() ? 1 : 0;
            }
        } else {
            InstanceRows<EffectiveStatus> rows = cache.get(
                    new Key(from.origin().remoteName(), service.key()),
                    from.view(),
                    service.key(),
                    StatusCountCache::row);
            for (Object group : rows.groups()) {
                if (group instanceof EffectiveStatus status) {
                    counts.put(status, rows.count(status));
                }
            }
            retained = rows.count(TrafficGroup.PRESERVED);
        }
        int live = counts.getOrDefault(EffectiveStatus.UP, 0) + counts.getOrDefault(EffectiveStatus.WARN, 0);
        return new Counts(
                counts, FailoverCandidates.HealthyCount.of(live, retained).healthy());
    }

    private static Optional<InstanceRows.Row<EffectiveStatus>> row(InstanceView instance) {
        EffectiveStatus status = instance.status();
        List<?> groups = instance.isRetained() ? List.of(status, TrafficGroup.PRESERVED) : List.of(status);
        return Optional.of(new InstanceRows.Row<>(status, groups, 0));
    }
}
