package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.model.ServiceKey;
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
final class Subscriptions {
    /**
     * Number of groups of subscriptions. One group gets a bookmark each second, so this is the bookmark interval of an idle watch in
     * seconds.
     */
    static final int TURNS = 5;

    private final List<Set<Subscription>> turns = new ArrayList<>();
    private final Map<ServiceKey, Set<Subscription>> byService = new HashMap<>();
    private final Map<String, Set<Subscription>> byNamespace = new HashMap<>();
    private int turn;
    private int added;

    Subscriptions() {
        for (int i = 0; i < TURNS; i++) {
            turns.add(new LinkedHashSet<>());
        }
    }

    void add(Subscription subscription) {
        turns.get(added++ % TURNS).add(subscription);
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

    void remove(Subscription subscription) {
        turns.forEach(each -> each.remove(subscription));
        WatchFilter filter = subscription.filter();
        if (filter.services().isEmpty()) {
            remove(byNamespace, filter.namespace(), subscription);
        }
        filter.services()
                .forEach(service -> remove(byService, new ServiceKey(filter.namespace(), service), subscription));
    }

    private static <K> void remove(Map<K, Set<Subscription>> index, K key, Subscription subscription) {
        Set<Subscription> found = index.get(key);
        if (found != null && found.remove(subscription) && found.isEmpty()) {
            index.remove(key);
        }
    }

    List<Subscription> all() {
        return turns.stream().flatMap(Set::stream).toList();
    }

    /** Returns the subscriptions to a service, including those to its whole namespace. */
    List<Subscription> of(ServiceKey service) {
        List<Subscription> found = new ArrayList<>(byService.getOrDefault(service, Set.of()));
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

    /** Returns the next group of subscriptions that is due for a bookmark, in round-robin order. */
    List<Subscription> nextTurn() {
        turn = (turn + 1) % TURNS;
        return List.copyOf(turns.get(turn));
    }
}
