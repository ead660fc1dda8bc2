package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.FeatureLevelRequiredException;
import io.serviceregistry.node.api.incident.HistoryFilter;
import io.serviceregistry.node.api.incident.IncidentScope;
import io.serviceregistry.node.api.incident.LostInstance;
import io.serviceregistry.node.api.incident.MassExpiry;
import io.serviceregistry.node.api.incident.PreservedService;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.ResultPage;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Lists the replicated change history, the losses that it records, and the services in self-preservation. Thread-safe and non-blocking. The
 * methods fail like those of {@link DiscoveryOperations}. A page size of 0 means the default.
 */
public final class ServiceHistoryReader {
    /** A page of the lost instances, their total number, and the recent mass expiries. */
    public record Losses(ResultPage<LostInstance> page, int total, List<MassExpiry> massExpiries) {}

    private final String clusterId;
    private final AuthorizedCatalogReader reads;
    private final Executor scans;
    private final Clock clock;

    /** @param scans searches the history of all services, which takes too long for an event loop */
    public ServiceHistoryReader(
            String clusterId,
            ConsistentViewProvider consistency,
            AdmissionControl admission,
            Executor scans,
            Clock clock) {
        this.scans = scans;
        this.clusterId = clusterId;
        this.reads = new AuthorizedCatalogReader(consistency, admission);
        this.clock = clock;
    }

    /** Returns a page of the history of a service, newest first. {@code instanceId} is empty for all instances. */
    public CompletableFuture<ResultPage<ChangeHistoryRecord>> page(
            ApiCaller caller,
            ServiceKey service,
            String instanceId,
            long pageSize,
            String pageToken,
            ReadConsistencyParameters read) {
        ServiceKey key = InstanceValidator.service("", service);
        HistoryFilter filter =
                new HistoryFilter(new IncidentScope(key.namespace(), key.service(), ""), instanceId, 0, 0);
        PageTokenCodec tokens =
                PageTokenCodec.ofHistory(clusterId, reads.admission().foundingId(), key, instanceId);
        return changes(caller, filter, PageSize.of(pageSize), tokens, pageToken, read);
    }

    /** Returns a page of the matching changes of all services whose history the caller may read, newest first. */
    public CompletableFuture<ResultPage<ChangeHistoryRecord>> search(
            ApiCaller caller, HistoryFilter filter, long pageSize, String pageToken, ReadConsistencyParameters read) {
        PageTokenCodec tokens = tokens(
                "search", filter.scope(), filter.instanceId() + ' ' + filter.minMillis() + ' ' + filter.maxMillis());
        return changes(caller, filter, PageSize.of(pageSize), tokens, pageToken, read);
    }

    /** Returns a page of the lost instances, newest first. */
    public CompletableFuture<Losses> losses(
            ApiCaller caller, IncidentScope scope, long pageSize, String pageToken, ReadConsistencyParameters read) {
        int size = PageSize.of(pageSize);
        PageTokenCodec tokens = tokens("losses", scope, "");
        long before = before(tokens, pageToken);
        var view = reads.view(caller, RequiredPermission.toSeeIncidents(scope.accessScope()), read);
        return view.thenApplyAsync(
                from -> {
                    requireLevel(from, FeatureLevel.INSTANCE_TRACES);
                    long nowMillis = clock.wallMillis();
                    Predicate<ChangeHistoryRecord> wanted = change -> scope.matches(change)
                            && from.permissions().canSeeIncidents(change.key().service());
                    List<LostInstance> lost = LostInstance.listIn(from.view(), nowMillis).stream()
                            .filter(each -> wanted.test(each.change()))
                            .toList();
                    List<MassExpiry> massExpiries = MassExpiry.listIn(from.view(), wanted).stream()
                            .filter(each -> nowMillis - each.lastMillis() < LostInstance.WINDOW.toMillis())
                            .toList();
                    Stream<LostInstance> rest =
                            lost.stream().filter(each -> each.change().number() < before);
                    return new Losses(
                            firstPage(from, rest, size, each -> after(tokens, each.change())),
                            lost.size(),
                            massExpiries);
                },
                scans);
    }

    /** Returns a page of the services in self-preservation, sorted by name. */
    public CompletableFuture<ResultPage<PreservedService>> preserved(
            ApiCaller caller, IncidentScope scope, long pageSize, String pageToken, ReadConsistencyParameters read) {
        int size = PageSize.of(pageSize);
        PageTokenCodec tokens = tokens("holds", scope, "");
        String[] last = (pageToken.isEmpty() ? "" : tokens.decode(pageToken)).split("/", 2);
        ServiceKey after = new ServiceKey(last[0], last[last.length - 1]);
        var view = reads.view(caller, RequiredPermission.toSeeIncidents(scope.accessScope()), read);
        return view.thenApplyAsync(
                from -> {
                    Stream<PreservedService> rest =
                            from.view().image().preserved().tailMap(after, false).values().stream()
                                    .filter(period -> scope.matches(period.service())
                                            && from.permissions().canSeeIncidents(period.service()))
                                    .map(period -> PreservedService.of(from.view(), period))
                                    .filter(each -> scope.zone().isEmpty()
                                            || each.zones().contains(scope.zone()));
                    return firstPage(
                            from, rest, size, each -> tokens.after(each.key().toString()));
                },
                scans);
    }

    private CompletableFuture<ResultPage<ChangeHistoryRecord>> changes(
            ApiCaller caller,
            HistoryFilter filter,
            int size,
            PageTokenCodec tokens,
            String pageToken,
            ReadConsistencyParameters read) {
        long before = before(tokens, pageToken);
        var view = reads.view(
                caller, RequiredPermission.toReadHistory(filter.scope().accessScope()), read);
        return view.thenApplyAsync(
                from -> {
                    requireLevel(
                            from,
                            filter.scope().zone().isEmpty()
                                    ? FeatureLevel.ACCESS_CONTROL
                                    : FeatureLevel.INSTANCE_TRACES);
                    Stream<ChangeHistoryRecord> rest =
                            from.view().image().history().headMap(before, false).descendingMap().values().stream()
                                    .filter(filter::matches)
                                    .filter(change -> from.permissions()
                                            .allows(RequiredPermission.toReadHistory(
                                                    change.key().service())));
                    return firstPage(from, rest, size, change -> after(tokens, change));
                },
                scans);
    }

    private PageTokenCodec tokens(String kind, IncidentScope scope, String otherFilters) {
        return PageTokenCodec.ofIncidents(kind, clusterId, reads.admission().foundingId(), scope, otherFilters);
    }

    private static long before(PageTokenCodec tokens, String pageToken) {
        return pageToken.isEmpty() ? Long.MAX_VALUE : tokens.number(tokens.decode(pageToken));
    }

    private static String after(PageTokenCodec tokens, ChangeHistoryRecord change) {
        return tokens.after(Long.toString(change.number()));
    }

    private static <T> ResultPage<T> firstPage(
            AuthorizedReadView from, Stream<T> items, int size, Function<T, String> tokenAfter) {
        ResultPage<T> page = ResultPage.of(from, items, size, item -> true, tokenAfter);
        from.requireKnown(() -> !page.items().isEmpty());
        return page;
    }

    private static void requireLevel(AuthorizedReadView from, int level) {
        if (from.view().featureLevel() < level) {
            throw new FeatureLevelRequiredException(level, from.view().featureLevel());
        }
    }
}
