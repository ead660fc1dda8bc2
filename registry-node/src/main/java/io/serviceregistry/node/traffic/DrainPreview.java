package io.serviceregistry.node.traffic;

import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.StoredSelector;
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
 * @param splits where the calls go in each affected service that has groups, starting with those in which a group exceeds its target
 */
public record DrainPreview(
        int registered, List<HealthyChange> services, SortedMap<String, Integer> uncovered, List<SplitChange> splits) {
    /** Returns the preview for a caller that may discover all {@code visible} services. */
    public static DrainPreview of(CatalogView view, StatusOverride override, Predicate<ServiceKey> visible) {
        return of(view, override, visible, visible);
    }

    /**
     * Returns the preview for a caller that may operate the whole scope. May read every instance, so it must not run on an event loop.
     *
     * @param visible the services that are searched in other namespaces
     * @param discoverable the services whose metadata and zones the caller may read
     */
    public static DrainPreview of(
            CatalogView view,
            StatusOverride override,
            Predicate<ServiceKey> visible,
            Predicate<ServiceKey> discoverable) {
        OverrideScope scope = override.scope();
        NavigableMap<OverrideScope, StatusOverride> overrides =
                view.image().overrides().plus(scope, override);
        List<HealthyChange> services = new ArrayList<>();
        List<SplitChange> splits = new ArrayList<>();
        PreviewGroup requested =
                PreviewGroup.of(scope instanceof InstanceGroup group ? group.selector() : StoredSelector.ALL);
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
            ServiceWeights weights = view.weightsOf(service.key());
            services.add(HealthyChange.of(service.key(), before, weights, after));
            List<PreviewGroup> groups = PreviewGroup.namedBy(weights, requested);
            if (!groups.isEmpty() && (!after.equals(before) || appliesToAny(override, service))) {
                CallDistribution calls = CallDistribution.under(ShareSolver.solve(weights, after), after);
                splits.add(SplitChange.of(service.key(), groups, before, calls, discoverable.test(service.key())));
            }
        }
        splits.sort(Comparator.comparing(split -> !split.exceedsTarget()));
        return new DrainPreview(
                registered,
                services.stream()
                        .filter(HealthyChange::losesMost)
                        .sorted(Comparator.comparing(change -> !change.empties()))
                        .toList(),
                scope.findService().isPresent() ? new TreeMap<>() : uncovered(view, scope, visible),
                splits);
    }

    private static boolean appliesToAny(StatusOverride override, Service service) {
        return !override.excepts(service.key())
                && service.instances().values().stream()
                        .anyMatch(each -> override.scope().selects(each.spec()));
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
