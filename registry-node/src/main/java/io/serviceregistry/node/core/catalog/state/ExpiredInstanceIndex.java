package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.common.ServiceKey;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds expired instances in the order of their eviction. Derived from the catalog. The instances of a service are indexed only once they
 * are requested, so a mass expiry in a registry that is not full needs no memory for each instance.
 */
final class ExpiredInstanceIndex {
    private record Count(ServiceKey service, int expired) {}

    private static final Comparator<Count> MOST_FIRST =
            Comparator.comparingInt(Count::expired).reversed().thenComparing(Count::service);
    private static final Comparator<Expiry> OLDEST_FIRST =
            Comparator.comparingLong(Expiry::atMillis).thenComparing(Expiry::instanceId);

    private record Expiry(long atMillis, String instanceId) {
        static Expiry of(Instance instance) {
            return new Expiry(instance.expiredAtMillis(), instance.key().instanceId());
        }
    }

    private final NavigableSet<Count> all = new TreeSet<>(MOST_FIRST);
    private final NavigableSet<Count> byNamespace = new TreeSet<>(
            Comparator.comparing((Count count) -> count.service().namespace()).thenComparing(MOST_FIRST));
    private final SortedMap<ServiceKey, NavigableSet<Expiry>> requested = new TreeMap<>();

    /** Must be called if the number of expired instances of a service may have changed. */
    void onCountChanged(ServiceKey service, int before, int after) {
        if (before == after) {
            return;
        }
        Count old = new Count(service, before);
        all.remove(old);
        byNamespace.remove(old);
        if (after == 0) {
            requested.remove(service);
        } else if (isEvictable(service)) {
            Count count = new Count(service, after);
            all.add(count);
            byNamespace.add(count);
        }
    }

    /** Updates the index after an instance changed. {@code previous} is null if it was added, and {@code now} is null if it was removed. */
    void onInstanceChanged(ServiceKey service, @Nullable Instance previous, @Nullable Instance now) {
        NavigableSet<Expiry> expiries = requested.get(service);
        if (expiries == null) {
            return;
        }
        if (previous != null && previous.expired()) {
            expiries.remove(Expiry.of(previous));
        }
        if (now != null && now.expired()) {
            expiries.add(Expiry.of(now));
        }
    }

    /** Returns the services with expired instances, starting with the one that has the most. */
    Stream<ServiceKey> services() {
        return all.stream().map(Count::service);
    }

    /** Returns the {@link #services} of one namespace. */
    Stream<ServiceKey> servicesIn(String namespace) {
        // The stream of a subset would first count all of its elements.
        Count first = byNamespace.ceiling(new Count(new ServiceKey(namespace, ""), Integer.MAX_VALUE));
        return Stream.iterate(
                        first,
                        count -> count != null && count.service().namespace().equals(namespace),
                        byNamespace::higher)
                .map(Count::service);
    }

    /** Returns the expired instances of a service, starting with the earliest expiry. The catalog must not change during the iteration. */
    Iterator<Instance> instancesOf(Service service) {
        if (service.lapsed() == 0 || !isEvictable(service.key())) {
            return List.<Instance>of().iterator();
        }
        return requested.computeIfAbsent(service.key(), key -> load(service)).stream()
                .map(expiry -> Objects.requireNonNull(service.instances().get(expiry.instanceId())))
                .iterator();
    }

    /** An expired Consul node must stay, because it marks its services as failed. */
    private static boolean isEvictable(ServiceKey service) {
        return !InstanceGroup.isReserved(service.namespace());
    }

    private static NavigableSet<Expiry> load(Service service) {
        NavigableSet<Expiry> expiries = new TreeSet<>(OLDEST_FIRST);
        service.instances().values().stream()
                .filter(Instance::expired)
                .map(Expiry::of)
                .forEach(expiries::add);
        return expiries;
    }
}
