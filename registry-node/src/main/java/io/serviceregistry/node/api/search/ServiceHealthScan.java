package io.serviceregistry.node.api.search;

import io.serviceregistry.node.api.incident.LostInstance;
import io.serviceregistry.node.api.search.CatalogSearchScan.Result;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.traffic.ExceededShare;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs one query on the health of the services that a caller may discover. It reads the change history as well as the catalog, so that
 * removed instances count too, and all nodes report the same. Not thread-safe, and has the time limit of {@link CatalogSearchScan}.
 */
public final class ServiceHealthScan {
    private static final long MINUTE_MILLIS = 60_000;

    /** The summary names only the latest ones. */
    private static final int MAX_MASS_EXPIRIES = 10;

    private static final Comparator<ServiceHealth> LARGEST_LOSS_FIRST = Comparator.comparingDouble(
                    ServiceHealth::lostShare)
            .thenComparingInt(each -> each.losses().lost())
            .reversed()
            .thenComparing(ServiceHealth::key);
    private static final Comparator<ZoneHealth> WORST_ZONE_FIRST = Comparator.<ZoneHealth>comparingInt(
                    each -> -each.losses().lost())
            .thenComparing(ZoneHealth::counts, HealthCounts.WORST_FIRST)
            .thenComparing(ZoneHealth::zone);

    /** The losses of one minute: the instances that are still lost, and those that have returned or been replaced. */
    public record Minute(long startWallMillis, int lost, int resolved) {
        Minute plus(Minute other) {
            return new Minute(startWallMillis, lost + other.lost, resolved + other.resolved);
        }
    }

    /** The instances and losses of one zone, in all namespaces. */
    public record ZoneHealth(String zone, HealthCounts counts, LossCounts losses) {}

    /**
     * A service in which a group gets far more calls than its share.
     *
     * @param shares those groups, or an empty list if the caller may not read the service's overrides
     */
    public record ShareAlert(ServiceKey service, List<ExceededShare> shares) {}

    /**
     * The health of the whole catalog.
     *
     * @param unavailable the services for which the metrics raise an alert
     * @param minutes the minutes with a loss, oldest first
     * @param completeSinceWallMillis the time of the oldest change if the history has evicted changes of the window, and otherwise 0
     */
    public record Overview(
            HealthCounts counts,
            LossCounts losses,
            Result<ServiceHealth> unavailable,
            Result<ServiceHealth> withLosses,
            Result<ShareAlert> exceededShares,
            Result<ZoneHealth> zones,
            List<LossList.Expiry> massExpiries,
            List<Minute> minutes,
            long completeSinceWallMillis) {}

    private final AuthorizedReadView from;
    private final int limit;
    private final CatalogSearchScan catalog;
    private final long sinceWallMillis;
    private final OutageIndex outages;

    private final HealthCounts allCounts = new HealthCounts();
    private final LossCounts allLosses = new LossCounts();
    private final Map<String, ZoneHealth> zones = new HashMap<>();
    private int examined;

    /** Prepares a scan whose lists have at most {@code limit} rows. The index must be valid for the view. */
    public ServiceHealthScan(AuthorizedReadView from, OutageIndex outages, int limit, Clock clock) {
        this.from = from;
        this.limit = limit;
        this.catalog = new CatalogSearchScan(from, limit, clock);
        this.sinceWallMillis = outages.wallMillis() - LostInstance.WINDOW.toMillis();
        this.outages = outages;
    }

    public Overview overview() {
        List<ServiceHealth> found =
                scan(key -> true, each -> each.raisesAlert() || each.losses().lost() > 0);
        from.requireKnown(() -> !found.isEmpty());
        found.sort(LARGEST_LOSS_FIRST);
        return new Overview(
                allCounts,
                allLosses,
                first(found.stream().filter(ServiceHealth::raisesAlert).toList()),
                first(found.stream().filter(each -> each.losses().lost() > 0).toList()),
                first(exceededShares()),
                first(zones.values().stream().sorted(WORST_ZONE_FIRST).toList()),
                LossList.of(from, outages, change -> true, 0).massExpiries().stream()
                        .limit(MAX_MASS_EXPIRIES)
                        .toList(),
                minutes(),
                completeSinceWallMillis());
    }

    /** Returns the services that are unavailable or have an instance that is not UP, the worst first. */
    public Result<ServiceHealth> unhealthy() {
        return worstFirst(ServiceHealth::isUnhealthy);
    }

    /** Returns the unhealthy services that {@link #overview} does not list. */
    public Result<ServiceHealth> otherUnhealthy() {
        return worstFirst(each ->
                each.isUnhealthy() && !each.raisesAlert() && each.losses().lost() == 0);
    }

    private Result<ServiceHealth> worstFirst(Predicate<ServiceHealth> selected) {
        List<ServiceHealth> found = scan(key -> true, selected);
        from.requireKnown(() -> !found.isEmpty());
        found.sort(Comparator.comparing(ServiceHealth::counts, HealthCounts.WORST_FIRST)
                .thenComparing(ServiceHealth::key));
        return first(found);
    }

    /** Lists the services of a namespace, including those that have lost all their instances. */
    public ServiceList list(String namespace, ServiceList.Query query) {
        List<ServiceHealth> found = scan(
                key -> key.namespace().equals(namespace)
                        && (from.view().sizeOf(key) > 0
                                || UnavailableService.Cause.isEmptyService(
                                        outages.causes().get(key))),
                each -> true);
        from.requireKnown(() -> !found.isEmpty());
        Result<ServiceHealth> all = new Result<>(found, found.size(), examined, catalog.timedOut());
        return ServiceList.of(from.view(), all, query, limit, allCounts, allLosses);
    }

    /** Returns the services in a scope that have recent losses, or whose latest change is a removal. */
    public Result<ServiceHealth> withRemovals(Predicate<ServiceKey> scope) {
        return first(
                scan(scope, each -> each.lastRemoval() != null || each.losses().lost() > 0));
    }

    /** Returns the unavailable services without instances whose last instance matches a query, sorted by name. */
    public Result<ServiceHealth> removed(SearchQuery query) {
        return first(scan(
                key -> UnavailableService.Cause.isEmptyService(outages.causes().get(key)),
                each -> query.matches(Objects.requireNonNull(each.lastRemoval()))));
    }

    private List<ServiceHealth> scan(Predicate<ServiceKey> scope, Predicate<ServiceHealth> selected) {
        List<ServiceHealth> found = new ArrayList<>();
        Stream.concat(outages.causes().keySet().stream(), outages.lost().keySet().stream())
                .distinct()
                .filter(key -> from.view().sizeOf(key) == 0
                        && scope.test(key)
                        && from.permissions().canDiscover(key))
                .sorted()
                .map(key -> examine(key, List.of()))
                .filter(selected)
                .forEach(found::add);
        for (Service service : catalog.visibleServices()) {
            if (scope.test(service.key())) {
                ServiceHealth health = examine(service.key(), catalog.instancesOf(service));
                if (selected.test(health)) {
                    found.add(health);
                }
            }
        }
        return found;
    }

    /** Returns the health of a service, and adds it to the totals. */
    private ServiceHealth examine(ServiceKey key, Iterable<InstanceView> instances) {
        examined++;
        HealthCounts counts = new HealthCounts();
        Instance lastChanged = null;
        for (InstanceView instance : instances) {
            counts.add(instance);
            allCounts.add(instance);
            zone(instance.instance().spec().zone()).counts().add(instance);
            if (lastChanged == null || instance.instance().modifiedRevision() > lastChanged.modifiedRevision()) {
                lastChanged = instance.instance();
            }
        }
        LossCounts losses = new LossCounts();
        for (LostInstance instance : outages.lost().getOrDefault(key, List.of())) {
            losses.add(instance);
            allLosses.add(instance);
            zone(instance.zone()).losses().add(instance);
        }
        ChangeHistoryRecord removal = outages.lastRemoval(key);
        boolean isLatest =
                removal != null && (lastChanged == null || removal.revision() >= lastChanged.modifiedRevision());
        long changedAt = lastChanged == null ? 0 : outages.history().wallMillisOf(key, lastChanged.modifiedRevision());
        return new ServiceHealth(
                key, counts, losses, outages.causes().get(key), lastChanged, changedAt, isLatest ? removal : null);
    }

    private List<ShareAlert> exceededShares() {
        SortedMap<ServiceKey, List<ExceededShare>> byService = new TreeMap<>();
        for (ExceededShare share : ExceededShare.listIn(from.view(), from.permissions()::canDiscover)) {
            List<ExceededShare> shown =
                    byService.computeIfAbsent(share.scope().service(), service -> new ArrayList<>());
            if (from.permissions().allows(share.scope().enclosing().requiredPermission())) {
                shown.add(share);
            }
        }
        return byService.entrySet().stream()
                .map(each -> new ShareAlert(each.getKey(), each.getValue()))
                .toList();
    }

    private List<Minute> minutes() {
        Set<Long> stillLost = outages.lost().values().stream()
                .flatMap(List::stream)
                .map(each -> each.change().number())
                .collect(Collectors.toSet());
        SortedMap<Long, Minute> minutes = new TreeMap<>();
        for (ChangeHistoryRecord change : outages.history().losses()) {
            if (LostInstance.isLoss(change) && change.wallMillis() > sinceWallMillis && isVisible(change)) {
                long start = change.wallMillis() - change.wallMillis() % MINUTE_MILLIS;
                minutes.merge(
                        start,
                        stillLost.contains(change.number()) ? new Minute(start, 1, 0) : new Minute(start, 0, 1),
                        Minute::plus);
            }
        }
        return List.copyOf(minutes.values());
    }

    private boolean isVisible(ChangeHistoryRecord change) {
        return from.permissions().canDiscover(change.key().service());
    }

    private ZoneHealth zone(String name) {
        return zones.computeIfAbsent(name, zone -> new ZoneHealth(zone, new HealthCounts(), new LossCounts()));
    }

    private long completeSinceWallMillis() {
        var history = from.view().image().history();
        var oldest = history.isEmpty() ? null : history.firstEntry(); // PCollections throws if the map is empty.
        return oldest != null && oldest.getKey() > 1 && oldest.getValue().wallMillis() > sinceWallMillis
                ? oldest.getValue().wallMillis()
                : 0;
    }

    private <T> Result<T> first(List<T> all) {
        return new Result<>(all.stream().limit(limit).toList(), all.size(), examined, catalog.timedOut());
    }
}
