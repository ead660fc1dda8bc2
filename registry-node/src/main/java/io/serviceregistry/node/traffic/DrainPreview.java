package io.serviceregistry.node.traffic;

import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The effect that a status override would have.
 *
 * @param registered the number of instances that it applies to
 * @param services the services that lose most of their healthy instances, starting with those that lose all
 * @param uncovered the number of healthy instances that match in each other namespace
 */
public record DrainPreview(int registered, List<HealthyChange> services, SortedMap<String, Integer> uncovered) {
    /** May read every instance, so it must not run on an event loop. Other namespaces are searched only in the {@code visible} services. */
    public static DrainPreview of(CatalogView view, StatusOverride override, Predicate<ServiceKey> visible) {
        OverrideScope scope = override.scope();
        NavigableMap<OverrideScope, StatusOverride> overrides =
                view.image().overrides().plus(scope, override);
        List<HealthyChange> services = new ArrayList<>();
        int registered = 0;
        for (Service service : view.servicesOf(scope)) {
            List<InstanceView> before = view.views(service);
            List<InstanceView> after = new ArrayList<>(before.size());
            for (InstanceView now : before) {
                InstanceView then = now;
                if (scope.selects(now.instance().spec())) {
                    registered += override.excepts(service.key()) ? 0 : 1;
                    then = new InstanceView(
                            now.instance(), StatusOverride.effectiveFor(overrides, now.instance()), now.preserved());
                }
                after.add(then);
            }
            services.add(HealthyChange.of(service.key(), before, view.weightsOf(service.key()), after));
        }
        return new DrainPreview(
                registered,
                services.stream()
                        .filter(HealthyChange::losesMost)
                        .sorted(Comparator.comparing(change -> !change.empties()))
                        .toList(),
                scope.findService().isPresent() ? new TreeMap<>() : uncovered(view, scope, visible));
    }

    private static SortedMap<String, Integer> uncovered(
            CatalogView view, OverrideScope scope, Predicate<ServiceKey> visible) {
        SortedMap<String, Integer> counts = new TreeMap<>();
        for (Service service : view.image().services().values()) {
            String namespace = service.key().namespace();
            if (!scope.coversNamespace(namespace)
                    && !InstanceGroup.isReserved(namespace)
                    && visible.test(service.key())) {
                view.views(service).stream()
                        .filter(instance -> instance.isOffered()
                                && scope.selects(instance.instance().spec()))
                        .forEach(instance -> counts.merge(namespace, 1, Integer::sum));
            }
        }
        return counts;
    }
}
