package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.common.ServiceKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The open subscriptions, indexed by service and namespace. Iterates in insertion order, so that simulations are reproducible from a seed.
 * Not thread-safe.
 */
final class SubscriptionIndex {
    private final Set<WatchSubscription> all = new LinkedHashSet<>();
    private final Map<ServiceKey, Set<WatchSubscription>> byService = new HashMap<>();
    private final Map<String, Set<WatchSubscription>> byNamespace = new HashMap<>();

    void add(WatchSubscription subscription) {
        all.add(subscription);
        WatchFilter filter = subscription.filter();
        if (filter.services().isEmpty()) {
            byNamespace
                    .computeIfAbsent(filter.namespace(), namespace -> new LinkedHashSet<>())
                    .add(subscription);
        }
        filter.services()
                .forEach(service -> byService
                        .computeIfAbsent(new ServiceKey(filter.namespace(), service), key -> new LinkedHashSet<>())
                        .add(subscription));
    }

    void remove(WatchSubscription subscription) {
        all.remove(subscription);
        WatchFilter filter = subscription.filter();
        if (filter.services().isEmpty()) {
            remove(byNamespace, filter.namespace(), subscription);
        }
        filter.services()
                .forEach(service -> remove(byService, new ServiceKey(filter.namespace(), service), subscription));
    }

    private static <K> void remove(Map<K, Set<WatchSubscription>> index, K key, WatchSubscription subscription) {
        Set<WatchSubscription> found = index.get(key);
        if (found != null && found.remove(subscription) && found.isEmpty()) {
            index.remove(key);
        }
    }

    List<WatchSubscription> all() {
        return List.copyOf(all);
    }

    /** Returns the subscriptions to a service, including those to its whole namespace. */
    List<WatchSubscription> of(ServiceKey service) {
        List<WatchSubscription> found = new ArrayList<>(byService.getOrDefault(service, Set.of()));
        found.addAll(byNamespace.getOrDefault(service.namespace(), Set.of()));
        return found;
    }

    /** Returns the number of subscriptions that {@link #of} would return, in constant time. */
    int countOf(ServiceKey service) {
        return byService.getOrDefault(service, Set.of()).size()
                + byNamespace.getOrDefault(service.namespace(), Set.of()).size();
    }

    boolean isEmpty() {
        return byService.isEmpty() && byNamespace.isEmpty();
    }
}
