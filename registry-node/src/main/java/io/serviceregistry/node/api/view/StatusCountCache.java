package io.serviceregistry.node.api.view;

import io.serviceregistry.node.core.catalog.EffectiveStatus;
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

    private record Key(String remoteName, ServiceKey service) {}

    private final InstanceRowCache<Key, EffectiveStatus> cache = new InstanceRowCache<>(MAX_BYTES, key -> 0);

    /** Returns the counts of the statuses that at least one instance has. The service must come from the given view. */
    public Map<EffectiveStatus, Integer> of(AuthorizedReadView from, Service service) {
        Map<EffectiveStatus, Integer> counts = new EnumMap<>(EffectiveStatus.class);
        if (service.instances().size() < MIN_CACHED_INSTANCES || from.view().size() > MAX_CATALOG_SIZE) {
            from.view().views(service).forEach(instance -> counts.merge(instance.status(), 1, Integer::sum));
            return counts;
        }
        InstanceRows<EffectiveStatus> rows = cache.get(
                new Key(from.origin().remoteName(), service.key()),
                from.view(),
                service.key(),
                instance -> Optional.of(new InstanceRows.Row<>(instance.status(), List.of(instance.status()), 0)));
        rows.groups().forEach(status -> counts.put((EffectiveStatus) status, rows.count(status)));
        return counts;
    }

    /** Returns the number of instances with a healthy status. */
    public static int healthy(Map<EffectiveStatus, Integer> counts) {
        return counts.entrySet().stream()
                .filter(count -> count.getKey().healthy())
                .mapToInt(Map.Entry::getValue)
                .sum();
    }
}
