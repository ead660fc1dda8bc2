package io.serviceregistry.node.api.search;

import io.serviceregistry.node.api.incident.HistoryIndex;
import io.serviceregistry.node.api.incident.LostInstance;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The instances of a service by health. The groups separate failures from deployments, so that an alert needs no target size of the service.
 * Derived from the replicated state, so all nodes report the same, also after a restart. Never modified after {@link #listIn}.
 */
public final class ServiceInstanceCounts {
    public enum Health {
        /** UP or WARN, with a valid lease. */
        HEALTHY,
        /** Reports STARTING, or has a check that has not passed since the registration. */
        STARTING,
        /** Draining, out of service, or under a status override. */
        DRAINING,
        /** Has failed or expired, even if self-preservation retains it. */
        UNHEALTHY,
        /** A {@link LostInstance} that is no longer registered. */
        LOST
    }

    private final ServiceKey key;
    private final Map<Health, Integer> counts = new EnumMap<>(Health.class);

    private ServiceInstanceCounts(ServiceKey key) {
        this.key = key;
    }

    /**
     * Returns the services that have instances or had one in the last day, in no particular order. Reads every instance, so it
     * must not run on an event loop.
     */
    public static Collection<ServiceInstanceCounts> listIn(CatalogView view, List<LostInstance> lost, long wallMillis) {
        Map<ServiceKey, ServiceInstanceCounts> services = new HashMap<>();
        for (Service service : view.image().services().values()) {
            ServiceInstanceCounts counts = services.computeIfAbsent(service.key(), ServiceInstanceCounts::new);
            view.iterate(service).forEachRemaining(instance -> counts.add(healthOf(instance)));
        }
        for (LostInstance instance : lost) {
            if (instance.removed()) {
                services.computeIfAbsent(instance.key().service(), ServiceInstanceCounts::new)
                        .add(Health.LOST);
            }
        }
        HistoryIndex.of(view).services().forEach((service, changes) -> {
            if (wallMillis - changes.last().wallMillis() < UnavailableService.MAX_REMOVED_AGE.toMillis()) {
                services.computeIfAbsent(service, ServiceInstanceCounts::new);
            }
        });
        return services.values();
    }

    public ServiceKey key() {
        return key;
    }

    public int count(Health health) {
        return counts.getOrDefault(health, 0);
    }

    /** Returns true if the service has neither instances nor losses. */
    public boolean isEmpty() {
        return counts.isEmpty();
    }

    private void add(Health health) {
        counts.merge(health, 1, Integer::sum);
    }

    private static Health healthOf(InstanceView view) {
        if (view.isKnownAlive()) {
            return Health.HEALTHY;
        }
        Instance instance = view.instance();
        DeclaredInstanceStatus declared = instance.spec().status();
        if (view.override() != null
                || declared == DeclaredInstanceStatus.DRAINING
                || declared == DeclaredInstanceStatus.OUT_OF_SERVICE) {
            return Health.DRAINING;
        }
        boolean checkFailed = instance.spec().checks().stream()
                .anyMatch(check ->
                        check.status() == CheckStatus.CRITICAL && check.sinceMillis() != instance.registeredAtMillis());
        return instance.expired() || declared == DeclaredInstanceStatus.DOWN || checkFailed
                ? Health.UNHEALTHY
                : Health.STARTING;
    }
}
