package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegistryException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether the application's instances are back. It counts them by service, because a restarted instance may have a new id.
 * Not thread-safe.
 */
final class InstanceCensus {
    private final Supplier<List<Instance>> watched;
    private final Function<InstanceKey, Instance> read;
    private final Map<Long, Long> firstRenewalCounts = new HashMap<>();
    private final Set<Long> doubtedLeases = new HashSet<>();
    private Map<String, Long> expected = Map.of();

    /** Creates a census of the watched instances. It also needs to read them, because a watch does not report renewals. */
    InstanceCensus(Supplier<List<Instance>> watched, Function<InstanceKey, Instance> read) {
        this.watched = watched;
        this.read = read;
    }

    /** Makes the instances that are healthy now the standard, and returns them. */
    List<InstanceSpec> expectCurrent() {
        expected = countByService();
        return healthy().map(Instance::spec).toList();
    }

    /** Requires new evidence for each current lease, because an instance stays healthy for a TTL after its renewals have stopped. */
    void doubtLeases() {
        firstRenewalCounts.clear();
        healthy()
                .filter(instance -> instance.spec().lease().ttl() != null)
                .forEach(instance -> doubtedLeases.add(instance.leaseId()));
    }

    /** Returns true if each doubted lease has ended, or has been renewed since the first call after {@link #doubtLeases}. */
    boolean areLeasesSettled() {
        doubtedLeases.retainAll(healthy()
                .filter(instance -> doubtedLeases.contains(instance.leaseId()) && !wasRenewed(instance))
                .map(Instance::leaseId)
                .collect(Collectors.toSet()));
        return doubtedLeases.isEmpty();
    }

    /** Describes each service that has fewer healthy instances than expected. */
    List<String> shortfalls() {
        Map<String, Long> actual = countByService();
        return expected.entrySet().stream()
                .filter(service -> actual.getOrDefault(service.getKey(), 0L) < service.getValue())
                .map(service -> "only " + actual.getOrDefault(service.getKey(), 0L) + " of " + service.getValue()
                        + " instances of " + service.getKey() + " in discovery")
                .toList();
    }

    private boolean wasRenewed(Instance instance) {
        try {
            long renewals = read.apply(instance.key()).renewals();
            return renewals > firstRenewalCounts.computeIfAbsent(instance.leaseId(), lease -> renewals);
        } catch (RegistryException e) {
            return false;
        }
    }

    private Map<String, Long> countByService() {
        return healthy()
                .collect(Collectors.groupingBy(
                        instance -> instance.key().service(), TreeMap::new, Collectors.counting()));
    }

    private Stream<Instance> healthy() {
        return watched.get().stream().filter(instance -> instance.healthy() && !instance.held());
    }
}
