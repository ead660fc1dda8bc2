package io.serviceregistry.node.traffic;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ServiceWeights;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The effect that a status override would have.
 *
 * @param registered the number of instances that it applies to
 * @param services the services that lose most of their healthy instances, starting with those that lose all
 * @param uncovered the number of healthy instances that match in each other namespace
 * @param splits where the calls go in each affected service that has groups, starting with those in which a group exceeds its target
 * @param stillUnavailable the services that the stored override of the same scope has emptied, and that stay empty
 */
public record DrainPreview(
        int registered,
        List<HealthyChange> services,
        SortedMap<String, Integer> uncovered,
        List<SplitChange> splits,
        List<ServiceKey> stillUnavailable) {
    /** Returns the preview for a caller that may discover all {@code visible} services. */
    public static DrainPreview of(CatalogView view, StatusOverride override, Predicate<ServiceKey> visible) {
        return of(view, override, visible, visible);
    }

    /**
     * Returns the preview for a caller that may operate the whole scope. May read every instance unless the scope names a service or a host.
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
        List<ServiceKey> stillUnavailable = new ArrayList<>();
        PreviewGroup requested = PreviewGroup.of(scope);
        int registered = 0;
        for (Map.Entry<ServiceKey, Set<String>> selected :
                idsByService(view, scope).entrySet()) {
            ServiceKey service = selected.getKey();
            Set<String> ids = selected.getValue();
            registered += override.excepts(service) ? 0 : ids.size();
            ServiceWeights weights = view.weightsOf(service);
            List<PreviewGroup> groups = PreviewGroup.namedBy(weights, requested);
            if (groups.isEmpty() && keepsHalf(view, service, weights, ids.size())) {
                continue;
            }
            List<InstanceView> before = view.instancesOf(service);
            List<InstanceView> after = under(overrides, before, ids);
            HealthyChange change = HealthyChange.of(service, before, weights, after);
            services.add(change);
            if (change.before() == 0
                    && change.after() == 0
                    && view.image().overrides().containsKey(scope)) {
                List<InstanceView> spared = under(view.image().overrides().minus(scope), before, ids);
                if (weights.healthy(spared::stream).findAny().isPresent()) {
                    stillUnavailable.add(service);
                }
            }
            if (!groups.isEmpty() && (!override.excepts(service) || !after.equals(before))) {
                CallDistribution calls = CallDistribution.under(ShareSolver.solve(weights, after), after);
                splits.add(SplitChange.of(
                        service,
                        groups,
                        before,
                        calls,
                        discoverable.test(service),
                        view.image().timeMillis()));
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
                splits,
                stillUnavailable);
    }

    /** Returns the instances of a service with other status overrides, which differ only for the instances with the given ids. */
    static List<InstanceView> under(
            NavigableMap<OverrideScope, StatusOverride> overrides, List<InstanceView> instances, Set<String> ids) {
        return instances.stream()
                .map(now -> ids.contains(now.instance().key().instanceId())
                        ? new InstanceView(
                                now.instance(), StatusOverride.effectiveFor(overrides, now.instance()), now.preserved())
                        : now)
                .toList();
    }

    static SortedMap<ServiceKey, Set<String>> idsByService(CatalogView view, OverrideScope scope) {
        SortedMap<ServiceKey, Set<String>> ids = new TreeMap<>();
        view.instancesIn(scope)
                .map(Instance::key)
                .forEach(key -> ids.computeIfAbsent(key.service(), service -> new HashSet<>())
                        .add(key.instanceId()));
        return ids;
    }

    /** Returns true if a service without shares keeps half of its healthy instances, whichever are drained. Reads no more than it must. */
    private static boolean keepsHalf(CatalogView view, ServiceKey service, ServiceWeights weights, int drained) {
        int missing = 2 * drained;
        if (missing > view.sizeOf(service)) {
            return false;
        }
        Iterator<InstanceView> instances =
                view.iterate(view.findService(service).orElseThrow());
        while (missing > 0 && instances.hasNext()) {
            missing -= weights.justifiesDrain(instances.next()) ? 1 : 0;
        }
        return missing == 0;
    }

    private static SortedMap<String, Integer> uncovered(
            CatalogView view, OverrideScope scope, Predicate<ServiceKey> visible) {
        Predicate<ServiceKey> searched = service -> !scope.coversNamespace(service.namespace())
                && !InstanceGroup.isReserved(service.namespace())
                && visible.test(service);
        Stream<InstanceView> candidates = scope.findHost()
                .map(host -> view.image().hosts().candidatesOn(host).stream()
                        .filter(key -> searched.test(key.service()))
                        .flatMap(key -> view.find(key).stream()))
                .orElseGet(() -> view.image().services().values().stream()
                        .filter(service -> searched.test(service.key()))
                        .flatMap(service -> view.views(service).stream()));
        SortedMap<String, Integer> counts = new TreeMap<>();
        candidates
                .filter(each ->
                        each.isOffered() && scope.selects(each.instance().spec()))
                .forEach(each -> counts.merge(each.instance().key().service().namespace(), 1, Integer::sum));
        return counts;
    }
}
