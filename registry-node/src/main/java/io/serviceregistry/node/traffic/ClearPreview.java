package io.serviceregistry.node.traffic;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The effect that the removal of an override would have, once the leader has corrected the remaining shares. A removal never takes the last
 * healthy instance of a service. Reads whole services, so it must not be computed on an event loop.
 *
 * @param registered the number of instances in the scope
 * @param resumed the number of instances that would start to get calls
 * @param services the services that lose most of their healthy instances
 * @param splits where the calls go in each service that has groups, starting with those in which a group exceeds its target
 */
public record ClearPreview(int registered, int resumed, List<HealthyChange> services, List<SplitChange> splits) {
    /** @param discoverable the services whose metadata and zones the caller may read */
    public static ClearPreview of(CatalogView view, OverrideScope scope, Predicate<ServiceKey> discoverable) {
        NavigableMap<OverrideScope, StatusOverride> remaining =
                view.image().overrides().minus(scope);
        StatusOverride stored = view.image().overrides().get(scope);
        List<ClearPreview> parts = DrainPreview.idsByService(view, scope).entrySet().stream()
                .filter(selected -> stored == null || !stored.excepts(selected.getKey()))
                .map(selected -> {
                    ServiceKey service = selected.getKey();
                    List<InstanceView> before = view.instancesOf(service);
                    Change change = new Change(
                            service,
                            before,
                            view.weightsOf(service),
                            DrainPreview.under(remaining, before, selected.getValue()));
                    return change.preview(view, selected.getValue().size(), PreviewGroup.of(scope), discoverable);
                })
                .toList();
        return new ClearPreview(
                parts.stream().mapToInt(ClearPreview::registered).sum(),
                parts.stream().mapToInt(ClearPreview::resumed).sum(),
                parts.stream().flatMap(part -> part.services.stream()).toList(),
                parts.stream()
                        .flatMap(part -> part.splits.stream())
                        .sorted(Comparator.comparing(split -> !split.exceedsTarget()))
                        .toList());
    }

    /** @param discoverable the services whose metadata and zones the caller may read */
    public static ClearPreview of(CatalogView view, WeightScope scope, Predicate<ServiceKey> discoverable) {
        ServiceKey service = scope.service();
        List<InstanceView> instances = view.instancesOf(service);
        PreviewGroup group = PreviewGroup.of(scope);
        long registered = instances.stream()
                .filter(each -> group.members().test(each.instance().spec()))
                .count();
        return new Change(service, instances, view.weightsOf(service).without(scope), instances)
                .preview(view, (int) registered, group, discoverable);
    }

    /** One service, with the weights and the status overrides that it has after the removal. */
    private record Change(
            ServiceKey service, List<InstanceView> before, ServiceWeights weights, List<InstanceView> after) {
        ClearPreview preview(
                CatalogView view, int registered, PreviewGroup requested, Predicate<ServiceKey> discoverable) {
            CallDistribution calls = CallDistribution.under(ShareSolver.solve(weights, after), after);
            Set<InstanceKey> called = CallDistribution.current(before).keys();
            HealthyChange healthy = HealthyChange.of(service, before, weights, after);
            List<PreviewGroup> groups = PreviewGroup.namedBy(weights, requested);
            return new ClearPreview(
                    registered,
                    (int) calls.keys().stream()
                            .filter(key -> !called.contains(key))
                            .count(),
                    healthy.losesMost() ? List.of(healthy) : List.of(),
                    groups.isEmpty()
                            ? List.of()
                            : List.of(SplitChange.of(
                                    service,
                                    groups,
                                    before,
                                    calls,
                                    discoverable.test(service),
                                    view.image().timeMillis())));
        }
    }
}
