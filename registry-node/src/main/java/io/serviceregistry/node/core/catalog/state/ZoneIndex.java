package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * An index from each zone to the services that have instances in it, so that an operation on a zone scans only those services. Derived from
 * the catalog. It stores one count per zone and service, not one entry per instance.
 */
final class ZoneIndex {
    private final SortedMap<ZoneKey, SortedMap<ServiceKey, Integer>> counts = new TreeMap<>();

    /** Updates the index after an instance changed. {@code previous} is null if it was added, and {@code now} is null if it was removed. */
    void onInstanceChanged(ServiceKey service, @Nullable Instance previous, @Nullable Instance now) {
        String from = previous == null ? "" : previous.spec().zone();
        String to = now == null ? "" : now.spec().zone();
        if (!from.equals(to)) {
            add(service, from, -1);
            add(service, to, 1);
        }
    }

    /** Adds the instances of a service, with one update for each zone. */
    void addAll(ServiceKey service, List<Instance> instances) {
        SortedMap<String, Integer> byZone = new TreeMap<>();
        instances.forEach(instance -> byZone.merge(instance.spec().zone(), 1, Integer::sum));
        byZone.forEach((zone, count) -> add(service, zone, count));
    }

    private void add(ServiceKey service, String zone, int delta) {
        if (zone.isEmpty()) {
            return;
        }
        ZoneKey key = new ZoneKey(service.namespace(), zone);
        SortedMap<ServiceKey, Integer> services = counts.computeIfAbsent(key, none -> new TreeMap<>());
        services.merge(service, delta, (a, b) -> a + b == 0 ? null : a + b);
        if (services.isEmpty()) {
            counts.remove(key);
        }
    }

    /** Returns the services that have an instance in the zone, sorted by key. */
    SortedSet<ServiceKey> services(ZoneKey zone) {
        SortedMap<ServiceKey, Integer> services = counts.get(zone);
        return services == null ? new TreeSet<>() : new TreeSet<>(services.keySet());
    }
}
