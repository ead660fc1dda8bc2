package io.serviceregistry.client.balance;

import io.serviceregistry.client.Instance;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

/**
 * Counts the in-flight calls per registration. Counters are independent of the candidate list, so an instance that was temporarily filtered
 * out returns with its pending calls still counted.
 *
 * <p>The size is bounded by the number of known instances plus the in-flight calls to removed ones. Thread-safe.
 */
final class InFlightCounters {

    private final Map<RegistrationId, AtomicInteger> counts = new ConcurrentHashMap<>();

    /** Returns load balancing candidates for the instances, backed by their existing in-flight counters. */
    List<Candidate> candidates(List<Instance> instances) {
        return instances.stream()
                .map(instance -> new Candidate(
                        instance, counts.computeIfAbsent(RegistrationId.of(instance), id -> new AtomicInteger())))
                .toList();
    }

    /** Removes the zero counters of instances that no longer exist, if there are more counters than instances. */
    void prune(List<Instance> known) {
        if (counts.size() <= known.size()) {
            return;
        }
        Set<RegistrationId> ids = known.stream().map(RegistrationId::of).collect(Collectors.toSet());
        // Another thread may start a call from an older candidate list right now. It then increments a removed counter,
        // which is harmless.
        counts.entrySet()
                .removeIf(entry ->
                        !ids.contains(entry.getKey()) && entry.getValue().get() == 0);
    }

    int size() {
        return counts.size();
    }
}
