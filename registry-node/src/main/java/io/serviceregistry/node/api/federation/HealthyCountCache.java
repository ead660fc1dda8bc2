package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.view.FailoverCandidates.HealthyCount;
import io.serviceregistry.node.api.view.InstanceRowCache;
import io.serviceregistry.node.api.view.InstanceRows;
import io.serviceregistry.node.api.view.TrafficGroup;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.InstanceSelector;
import java.util.List;
import java.util.Optional;

/** Counts the healthy instances of a service that match a selector, reading only those that changed since the last count. Thread-safe. */
final class HealthyCountCache {
    /** Enough for about 100,000 instances. */
    private static final long MAX_BYTES = 16 << 20;

    private record Key(String remoteName, ServiceKey service, InstanceSelector selector) {}

    private final InstanceRowCache<Key, TrafficGroup> cache =
            new InstanceRowCache<>(MAX_BYTES, key -> key.selector().heapBytes());

    HealthyCount of(String remoteName, CatalogView view, ServiceKey service, InstanceSelector selector) {
        InstanceRows<TrafficGroup> rows = cache.get(new Key(remoteName, service, selector), view, service, instance -> {
            TrafficGroup group = TrafficGroup.of(instance);
            return selector.matches(instance.instance().spec())
                    ? Optional.of(new InstanceRows.Row<>(group, List.of(group), 0))
                    : Optional.empty();
        });
        return TrafficGroup.count(List.of(rows));
    }
}
