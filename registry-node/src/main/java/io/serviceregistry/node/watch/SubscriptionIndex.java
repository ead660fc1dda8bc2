package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.NamespaceSelector;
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
        if (!filter.namesServices()) {
            byNamespace
                    .computeIfAbsent(filter.namespace(), namespace -> new LinkedHashSet<>())
                    .add(subscription);
            return;
        }
        filter.services()
                .forEach(service -> byService
                        .computeIfAbsent(new ServiceKey(filter.namespace(), service), key -> new LinkedHashSet<>())
                        .add(subscription));
    }

    void remove(WatchSubscription subscription) {
        all.remove(subscription);
        WatchFilter filter = subscription.filter();
        if (!filter.namesServices()) {
            remove(byNamespace, filter.namespace(), subscription);
            return;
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

    /** Returns the subscriptions to a service, including those to its whole namespace or to all. */
    List<WatchSubscription> of(ServiceKey service) {
        List<WatchSubscription> found = new ArrayList<>(byService.getOrDefault(service, Set.of()));
        found.addAll(byNamespace.getOrDefault(service.namespace(), Set.of()));
        for (WatchSubscription everywhere : byNamespace.getOrDefault(NamespaceSelector.ALL, Set.of())) {
            if (everywhere.filter().covers(service)) {
                found.add(everywhere);
            }
        }
        return found;
    }

    /** Returns the number of subscriptions that {@link #of} would visit, in constant time. */
    int countOf(ServiceKey service) {
        return byService.getOrDefault(service, Set.of()).size()
                + byNamespace.getOrDefault(service.namespace(), Set.of()).size()
                + byNamespace.getOrDefault(NamespaceSelector.ALL, Set.of()).size();
    }

    boolean isEmpty() {
        return byService.isEmpty() && byNamespace.isEmpty();
    }
}
