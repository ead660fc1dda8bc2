package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.incident.HistoryFilter;
import io.serviceregistry.node.api.incident.HistoryIndex;
import io.serviceregistry.node.api.incident.IncidentScope;
import io.serviceregistry.node.api.incident.LostInstance;
import io.serviceregistry.node.api.incident.MassExpiry;
import io.serviceregistry.node.api.incident.PreservedService;
import io.serviceregistry.node.api.message.IncidentMapper;
import io.serviceregistry.node.api.message.RequestFields;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.api.view.ResultPage;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.v1.ListHistoryRequest;
import io.serviceregistry.proto.v1.ListHistoryResponse;
import io.serviceregistry.proto.v1.ListHoldsRequest;
import io.serviceregistry.proto.v1.ListHoldsResponse;
import io.serviceregistry.proto.v1.ListLossesRequest;
import io.serviceregistry.proto.v1.ListLossesResponse;
import io.serviceregistry.proto.v1.SearchHistoryRequest;
import io.serviceregistry.proto.v1.SearchHistoryResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Lists the replicated change history, the losses that it records, and the services in self-preservation. Thread-safe and non-blocking. The
 * methods fail like those of {@link DiscoveryOperations}. A page size of 0 means the default.
 */
public final class ServiceHistoryReader {
    private final String clusterId;
    private final AuthorizedCatalogReader reads;
    private final ResponseHeaderMapper headers;
    private final Executor scans;
    private final Clock clock;

    /** @param scans searches the history of all services, which takes too long for an event loop */
    public ServiceHistoryReader(
            String clusterId,
            AuthorizedCatalogReader reads,
            ResponseHeaderMapper headers,
            Executor scans,
            Clock clock) {
        this.clusterId = clusterId;
        this.reads = reads;
        this.headers = headers;
        this.scans = scans;
        this.clock = clock;
    }

    /** Returns a page of the history of one service or instance, newest first. It is a search with page tokens of its own. */
    public CompletableFuture<Supplier<ListHistoryResponse>> listHistory(ApiCaller caller, ListHistoryRequest request) {
        var read = RequestFields.read(request.getRead());
        ServiceKey key = InstanceValidator.service("", new ServiceKey(request.getNamespace(), request.getService()));
        HistoryFilter filter =
                new HistoryFilter(new IncidentScope(key.namespace(), key.service(), ""), request.getInstanceId(), 0, 0);
        PageTokenCodec tokens =
                PageTokenCodec.ofHistory(clusterId, reads.admission().foundingId(), key, filter.instanceId());
        return changes(caller, filter, PageSize.ofField(request.getPageSize()), tokens, request.getPageToken(), read)
                .thenApply(page -> () -> ListHistoryResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllEntries(page.map(IncidentMapper::entry))
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }

    /** Returns a page of the matching changes of all services whose history the caller may read, newest first. */
    public CompletableFuture<Supplier<SearchHistoryResponse>> searchHistory(
            ApiCaller caller, SearchHistoryRequest request) {
        HistoryFilter filter = new HistoryFilter(
                new IncidentScope(request.getNamespace(), request.getService(), request.getZone()),
                request.getInstanceId(),
                request.getMinAtUnixMillis(),
                request.getMaxAtUnixMillis());
        var read = RequestFields.read(request.getRead());
        PageTokenCodec tokens = tokens(
                "search", filter.scope(), filter.instanceId() + ' ' + filter.minMillis() + ' ' + filter.maxMillis());
        return changes(caller, filter, PageSize.ofField(request.getPageSize()), tokens, request.getPageToken(), read)
                .thenApply(page -> () -> SearchHistoryResponse.newBuilder()
                        .setHeader(headers.of(page.from()))
                        .addAllEntries(page.map(IncidentMapper::entry))
                        .setNextPageToken(page.nextPageToken())
                        .build());
    }

    /** Returns a page of the lost instances, newest first, with their total number and the recent mass expiries. */
    public CompletableFuture<Supplier<ListLossesResponse>> listLosses(ApiCaller caller, ListLossesRequest request) {
        IncidentScope scope = new IncidentScope(request.getNamespace(), request.getService(), request.getZone());
        var read = RequestFields.read(request.getRead());
        int size = PageSize.ofField(request.getPageSize());
        PageTokenCodec tokens = tokens("losses", scope, "");
        long before = before(tokens, request.getPageToken());
        var view = reads.view(caller, RequiredPermission.toSeeIncidents(scope.accessScope()), read);
        return view.thenApplyAsync(
                from -> {
                    from.requireWaitingCaller();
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
                    ResultPage<LostInstance> page =
                            ResultPage.first(from, rest, size, each -> after(tokens, each.change()));
                    int total = lost.size();
                    return () -> ListLossesResponse.newBuilder()
                            .setHeader(headers.of(from))
                            .addAllInstances(page.map(IncidentMapper::lostInstance))
                            .setNextPageToken(page.nextPageToken())
                            .setTotal(total)
                            .addAllMassExpiries(massExpiries.stream()
                                    .map(IncidentMapper::massExpiry)
                                    .toList())
                            .build();
                },
                scans);
    }

    /** Returns a page of the services in self-preservation, sorted by name. */
    public CompletableFuture<Supplier<ListHoldsResponse>> listHolds(ApiCaller caller, ListHoldsRequest request) {
        IncidentScope scope = new IncidentScope(request.getNamespace(), request.getService(), request.getZone());
        var read = RequestFields.read(request.getRead());
        int size = PageSize.ofField(request.getPageSize());
        PageTokenCodec tokens = tokens("holds", scope, "");
        String[] last = (request.getPageToken().isEmpty() ? "" : tokens.decode(request.getPageToken())).split("/", 2);
        ServiceKey after = new ServiceKey(last[0], last[last.length - 1]);
        var view = reads.view(caller, RequiredPermission.toSeeIncidents(scope.accessScope()), read);
        return view.thenApplyAsync(
                from -> {
                    from.requireWaitingCaller();
                    Stream<PreservedService> rest =
                            from.view().image().preserved().tailMap(after, false).values().stream()
                                    .filter(period -> scope.matches(period.service())
                                            && from.permissions().canSeeIncidents(period.service()))
                                    .map(period -> PreservedService.of(from.view(), period))
                                    .filter(each -> scope.zone().isEmpty()
                                            || each.zones().contains(scope.zone()));
                    ResultPage<PreservedService> page = ResultPage.first(
                            from, rest, size, each -> tokens.after(each.key().toString()));
                    return () -> ListHoldsResponse.newBuilder()
                            .setHeader(headers.of(from))
                            .addAllHolds(page.map(IncidentMapper::hold))
                            .setNextPageToken(page.nextPageToken())
                            .build();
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
                    from.requireWaitingCaller();
                    Stream<ChangeHistoryRecord> rest = HistoryIndex.newestFirst(from.view(), filter.scope(), before)
                            .filter(filter::matches)
                            .filter(change -> from.permissions()
                                    .allows(RequiredPermission.toReadHistory(
                                            change.key().service())));
                    return ResultPage.first(from, rest, size, change -> after(tokens, change));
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
}
