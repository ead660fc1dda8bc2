package io.serviceregistry.spring.internal;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.balance.Balancer;
import io.serviceregistry.client.balance.Candidate;
import io.serviceregistry.client.balance.Choice;
import io.serviceregistry.client.balance.OutlierEjection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;

/**
 * The client's {@link Balancer} for one service, in terms of Spring Cloud's instances. Results are matched to instances by address, because
 * Spring and applications wrap instances, and some wrappers have no id. Thread-safe.
 */
public final class BalancedService {
    private final Supplier<ServiceSnapshot> current;
    private final BiFunction<Instance, String, Optional<ServiceInstance>> adapter;
    private final OutlierEjection outliers = OutlierEjection.defaults();
    private final Balancer balancer;
    private volatile Index index = new Index(ServiceSnapshot.NONE, Map.of());

    private record Index(ServiceSnapshot snapshot, Map<String, List<Instance>> byAddress) {}

    /** @param adapter converts an instance of the named cluster to a new object with mutable metadata, or returns empty if it has no address */
    public BalancedService(
            Supplier<ServiceSnapshot> current, BiFunction<Instance, String, Optional<ServiceInstance>> adapter) {
        this.current = current;
        this.adapter = adapter;
        this.balancer = Balancer.over(current).withoutPanic().outliers(outliers).build();
    }

    /** Returns the instances that should get traffic. For a call, omits those that it should avoid, unless that leaves none. */
    public List<ServiceInstance> instances(@Nullable CallAttempts call) {
        if (call != null && call.avoidsEjected()) {
            List<ServiceInstance> best =
                    call.untried(adapt(balancer.candidates().stream().map(Candidate::instance)));
            if (!best.isEmpty()) {
                return best;
            }
        }
        List<ServiceInstance> healthy = adapt(balancer.selections().get(0).instances().stream());
        return call == null ? healthy : call.preferUntried(healthy);
    }

    /**
     * Picks by weight and warm-up from a list that is not empty. Returns empty if the list has an unknown instance, or repeats one, which is
     * how Spring's suppliers express the application's own weights.
     */
    Optional<ServiceInstance> pick(List<ServiceInstance> offered) {
        Map<InstanceKey, ServiceInstance> byKey = new HashMap<>();
        List<Instance> registered = new ArrayList<>();
        for (ServiceInstance each : offered) {
            Optional<Instance> match = registeredAt(each).stream()
                    .filter(instance -> instance.key().instanceId().equals(each.getInstanceId()))
                    .findFirst();
            if (match.isEmpty() || byKey.put(match.get().key(), each) != null) {
                return Optional.empty();
            }
            registered.add(match.get());
        }
        try (Choice choice = balancer.chooseAmong(registered, Set.of())) {
            return Optional.ofNullable(byKey.get(choice.instance().key()));
        }
    }

    void report(ServiceInstance instance, boolean failed) {
        registeredAt(instance).forEach(failed ? outliers::failed : outliers::succeeded);
    }

    void reportCancelled(ServiceInstance instance) {
        if (outliers.countCancellation()) {
            report(instance, true);
        }
    }

    static String address(ServiceInstance instance) {
        return instance.getHost() + ':' + instance.getPort();
    }

    private List<ServiceInstance> adapt(Stream<Instance> instances) {
        String cluster = current.get().cluster();
        return instances.flatMap(each -> adapter.apply(each, cluster).stream()).toList();
    }

    private List<Instance> registeredAt(ServiceInstance instance) {
        ServiceSnapshot snapshot = current.get();
        Index known = index;
        if (known.snapshot() != snapshot) {
            known = new Index(
                    snapshot,
                    snapshot.all().stream()
                            .collect(Collectors.groupingBy(each -> adapter.apply(each, "")
                                    .map(BalancedService::address)
                                    .orElse(""))));
            index = known;
        }
        return known.byAddress().getOrDefault(address(instance), List.of());
    }
}
