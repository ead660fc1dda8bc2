package io.serviceregistry.node.protocol.ui;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.api.incident.ClockMark;
import io.serviceregistry.node.api.incident.IncidentScope;
import io.serviceregistry.node.api.operation.ConsumerLister;
import io.serviceregistry.node.api.operation.LockOperations;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.search.CatalogSearchScan;
import io.serviceregistry.node.api.search.HealthCounts;
import io.serviceregistry.node.api.search.LossList;
import io.serviceregistry.node.api.search.OutageIndex;
import io.serviceregistry.node.api.search.SearchQuery;
import io.serviceregistry.node.api.search.ServiceHealth;
import io.serviceregistry.node.api.search.ServiceHealthScan;
import io.serviceregistry.node.api.search.ServiceList;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.lock.LockClaim;
import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.common.ReportedOutages;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.node.protocol.http.ResponseBody;
import io.serviceregistry.node.protocol.http.StalenessHeader;
import io.serviceregistry.node.time.Clock;
import java.lang.ref.WeakReference;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Serves the catalog queries below {@code /v1/ui/}, which compute on the node what would be too large for the web UI to download. They are not
 * part of the public API. All reads are local, so they work without a majority.
 */
public final class UiDataRoutes implements HttpRoutes {
    /** Maximum number of catalog scans that wait while one runs. */
    public static final int MAX_WAITING_SCANS = 8;

    private static final int DEFAULT_ROWS = 200;
    private static final int MAX_ROWS = 1_000;

    /** Higher than {@link #MAX_ROWS}, so that a user can page through all services of a large namespace. */
    private static final int MAX_SERVICE_ROWS = 10_000;

    /** Estimated size of one row of a response, in bytes. */
    private static final int ROW_BYTES = 400;

    private static final String QUERY = "q";
    private static final String LIMIT = "limit";
    private static final String UNHEALTHY = "unhealthy";
    private static final String OTHERS = "others";
    private static final String NAMES = "names";
    private static final String NAMESPACE = "namespace";
    private static final String SERVICE = "service";
    private static final String ZONE = "zone";
    private static final String STATUS = "status";
    private static final String SORT = "sort";
    private static final String DESCENDING = "descending";

    private static final ResponseHeaders HEADERS = ResponseHeaders.builder(HttpStatus.OK)
            .contentType(MediaType.JSON)
            .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
            .set(HttpHeaderNames.X_CONTENT_TYPE_OPTIONS, "nosniff")
            .build();

    /** A query whose parameters have been validated. */
    private interface Scan {
        UiJson.Body run(AuthorizedReadView from);

        /** Returns the permission that the caller needs. The scan filters its results. */
        default RequiredPermission permission() {
            return RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.ANY_SERVICE);
        }
    }

    private record ScopedScan(RequiredPermission permission, Scan scan) implements Scan {
        /** Creates a scan for callers that may discover at least one service of a scope. */
        ScopedScan(AccessScope scope, Scan scan) {
            this(RequiredPermission.of(AccessVerb.DISCOVER, scope), scan);
        }

        @Override
        public UiJson.Body run(AuthorizedReadView from) {
            return scan.run(from);
        }
    }

    private final CatalogReadSource catalog;
    private final ConsumerLister consumers;
    private final Executor scans;
    private final Clock clock;

    /** Weak, so that it uses no memory while no page is open. */
    private volatile WeakReference<@Nullable OutageIndex> lastOutages = new WeakReference<>(null);

    /**
     * Creates the routes.
     *
     * @param scans runs catalog scans, and rejects them if {@link #MAX_WAITING_SCANS} are waiting
     */
    public UiDataRoutes(CatalogReadSource catalog, ConsumerLister consumers, Executor scans, Clock clock) {
        this.consumers = consumers;
        this.catalog = catalog;
        this.scans = scans;
        this.clock = clock;
    }

    @Override
    public void addTo(ServerBuilder server) {
        route(server, "search", List.of(QUERY, LIMIT), this::search);
        route(server, "hosts", List.of(QUERY, UNHEALTHY, NAMES, LIMIT), this::hosts);
        route(server, "overview", List.of(LIMIT), this::overview);
        route(server, "unhealthy", List.of(OTHERS, LIMIT), this::unhealthy);
        route(
                server,
                "services",
                List.of(NAMESPACE, QUERY, UNHEALTHY, STATUS, SORT, DESCENDING, LIMIT),
                this::services);
        route(server, "removals", List.of(NAMESPACE, SERVICE), this::removals);
        route(server, "losses", List.of(NAMESPACE, SERVICE, ZONE, LIMIT), this::losses);
        route(server, "crashes", List.of(NAMESPACE, SERVICE, LIMIT), this::crashes);
        route(server, "clock", List.of(NAMESPACE, SERVICE), this::clockMarks);
        route(server, "overrides", List.of(NAMESPACE, LIMIT), this::overrides);
        route(server, "lock-namespaces", List.of(), given -> lockNamespaces());
        serve(server, "calls", List.of(NAMESPACE, SERVICE), this::calls);
    }

    private Scan search(QueryParams given) {
        SearchQuery query = SearchQuery.parse(QUERY, given.get(QUERY, ""));
        int limit = limit(given);
        return from -> UiJson.instances(
                new CatalogSearchScan(from, limit, clock).instances(query),
                health(from, limit).removed(query),
                LossList.ofRemoved(from, outages(from), query, limit),
                from.permissions());
    }

    /** Selects hosts by a part of their name, or by a list of whole names that are separated by spaces. */
    private Scan hosts(QueryParams given) {
        int limit = limit(given);
        if (given.contains(NAMES)) {
            requireKnown(given, List.of(NAMES, LIMIT));
            Set<String> names = Set.copyOf(List.of(given.get(NAMES, "").split(" ", -1)));
            return from -> UiJson.hosts(new CatalogSearchScan(from, limit, clock).hostsNamed(names));
        }
        boolean unhealthyOnly = flag(given, UNHEALTHY);
        return from ->
                UiJson.hosts(new CatalogSearchScan(from, limit, clock).hosts(given.get(QUERY, ""), unhealthyOnly));
    }

    private Scan overview(QueryParams given) {
        int limit = limit(given);
        return from -> UiJson.overview(health(from, limit).overview(), clock.wallMillis());
    }

    private Scan unhealthy(QueryParams given) {
        int limit = limit(given);
        Function<ServiceHealthScan, CatalogSearchScan.Result<ServiceHealth>> list =
                flag(given, OTHERS) ? ServiceHealthScan::otherUnhealthy : ServiceHealthScan::unhealthy;
        return from -> UiJson.services(list.apply(health(from, limit)), clock.wallMillis());
    }

    private Scan services(QueryParams given) {
        String namespace = InstanceValidator.namespace(NAMESPACE, given.get(NAMESPACE, ""));
        int limit = limit(given, MAX_SERVICE_ROWS);
        ServiceList.Query query = new ServiceList.Query(
                given.get(QUERY, ""),
                flag(given, UNHEALTHY),
                withStatus(given),
                constant(given, SORT, ServiceList.Order.class),
                flag(given, DESCENDING));
        return new ScopedScan(
                AccessScope.anyServiceIn(namespace),
                from -> UiJson.namespace(health(from, limit).list(namespace, query), clock.wallMillis()));
    }

    /** The UI shows the expired instances that self-preservation retains as HELD, and only the other ones as LAPSED. */
    private static Predicate<HealthCounts> withStatus(QueryParams given) {
        if (given.get(STATUS, "").equals("HELD")) {
            return counts -> counts.held() > 0;
        }
        EffectiveStatus status = constant(given, STATUS, EffectiveStatus.class);
        return counts ->
                status == null || counts.inStatus(status) > (status == EffectiveStatus.LAPSED ? counts.held() : 0);
    }

    /** Returns all rows. The size of the change history limits their number. */
    private Scan removals(QueryParams given) {
        String namespace = InstanceValidator.namespace(NAMESPACE, given.get(NAMESPACE, ""));
        String service = given.get(SERVICE, "");
        Predicate<ServiceKey> scope = service.isEmpty()
                ? key -> key.namespace().equals(namespace)
                : InstanceValidator.service("", new ServiceKey(namespace, service))::equals;
        return from -> UiJson.services(health(from, Integer.MAX_VALUE).withRemovals(scope), clock.wallMillis());
    }

    /** Unlike the REST API, selects the instances without a zone if the zone is given but empty. */
    private Scan losses(QueryParams given) {
        int limit = limit(given);
        IncidentScope scope = new IncidentScope(given.get(NAMESPACE, ""), given.get(SERVICE, ""), given.get(ZONE, ""));
        Predicate<ChangeHistoryRecord> matches = change -> scope.matches(change)
                && (!given.contains(ZONE) || change.trace().zone().equals(scope.zone()));
        return new ScopedScan(scope.accessScope(), from -> {
            LossList found = LossList.of(from, outages(from), matches, limit);
            from.requireKnown(() -> found.total() > 0);
            return UiJson.lossList(found, from.permissions(), clock.wallMillis());
        });
    }

    private Scan crashes(QueryParams given) {
        int limit = limit(given);
        IncidentScope scope = new IncidentScope(given.get(NAMESPACE, ""), given.get(SERVICE, ""), "");
        return new ScopedScan(
                scope.accessScope(), from -> UiJson.crashes(LossList.crashes(from, scope, limit), from.permissions()));
    }

    private Scan clockMarks(QueryParams given) {
        ServiceKey service =
                InstanceValidator.service("", new ServiceKey(given.get(NAMESPACE, ""), given.get(SERVICE, "")));
        return new ScopedScan(
                AccessScope.of(service),
                from -> UiJson.clockMarks(ClockMark.listIn(from.view(), service), clock.wallMillis()));
    }

    /** Returns the overrides of one namespace, or without a namespace all that apply to more than one instance. */
    private Scan overrides(QueryParams given) {
        int limit = limit(given);
        String namespace = InstanceValidator.namespace(NAMESPACE, given.get(NAMESPACE, ""));
        Function<Predicate<OverrideScope>, Scan> listOf = scopes -> from ->
                UiJson.overrides(new CatalogSearchScan(from, limit, clock).overrides(scopes), from.permissions());
        return given.contains(NAMESPACE)
                ? new ScopedScan(
                        AccessScope.anyServiceIn(namespace), listOf.apply(scope -> scope.coversNamespace(namespace)))
                : listOf.apply(OverrideScope::isWide);
    }

    /** Lists the namespaces with a session or a lock that the caller may use. ListNamespaces requires DISCOVER. */
    private static Scan lockNamespaces() {
        return new ScopedScan(RequiredPermission.of(AccessVerb.LOCK, AccessScope.ANY_SERVICE), from -> {
            LockImage locks = from.view().locks();
            return UiJson.namespaceNames(Stream.concat(
                            locks.openSessionsAfter(0)
                                    .map(session -> session.spec().name()),
                            locks.claims().values().stream().map(LockClaim::lock))
                    .filter(name -> LockOperations.mayUse(from, name))
                    .map(name -> name.namespace())
                    .distinct()
                    .sorted()
                    .limit(MAX_ROWS)
                    .toList());
        });
    }

    /** Needs no scan of the catalog, and so does not wait for those of other pages. */
    private CompletableFuture<HttpResponse> calls(ServiceRequestContext ctx) {
        QueryParams given = ctx.queryParams();
        return consumers
                .calls(
                        HttpCallerResolver.of(ctx),
                        new ServiceKey(given.get(NAMESPACE, ""), given.get(SERVICE, "")),
                        clock.wallMillis())
                .thenApply(UiJson::calls)
                .thenCompose(body -> send(ctx, body.rows(), body.writer()));
    }

    private ServiceHealthScan health(AuthorizedReadView from, int limit) {
        return new ServiceHealthScan(from, outages(from), limit, clock);
    }

    private OutageIndex outages(AuthorizedReadView from) {
        long now = clock.wallMillis();
        OutageIndex outages = lastOutages.get();
        if (outages == null || !outages.isValidFor(from.view(), now)) {
            outages = OutageIndex.of(from.view(), ReportedOutages.listIn(from.view(), now), now);
            lastOutages = new WeakReference<>(outages);
        }
        return outages;
    }

    private void route(ServerBuilder server, String name, List<String> parameters, Function<QueryParams, Scan> parser) {
        serve(server, name, parameters, ctx -> respond(ctx, parser.apply(ctx.queryParams())));
    }

    private static void serve(
            ServerBuilder server,
            String name,
            List<String> parameters,
            Function<ServiceRequestContext, CompletableFuture<HttpResponse>> handler) {
        server.route()
                .get("/v1/ui/" + name)
                .build((ctx, request) -> HttpResponse.of(CompletableFuture.completedFuture(ctx)
                        .thenCompose(unused -> {
                            requireKnown(ctx.queryParams(), parameters);
                            return handler.apply(ctx);
                        })
                        .exceptionally(failure ->
                                ProblemMapper.response(failure, CallKind.READ).toHttpResponse())));
    }

    private CompletableFuture<HttpResponse> respond(ServiceRequestContext ctx, Scan scan) {
        return catalog.view(HttpCallerResolver.of(ctx), ReadConsistencyParameters.LOCAL, scan.permission())
                .thenCompose(from -> submit(ctx, from, scan)
                        .thenCompose(body -> send(ctx, body.rows(), body.writer()))
                        .thenApply(response -> StalenessHeader.addTo(response, from)));
    }

    private CompletableFuture<UiJson.Body> submit(ServiceRequestContext ctx, AuthorizedReadView from, Scan scan) {
        try {
            CompletableFuture<UiJson.Body> result = CompletableFuture.supplyAsync(() -> scan.run(from), scans);
            // A completed future skips its task, so no scan starts for a client that has disconnected.
            var unused = ctx.log()
                    .whenComplete()
                    .thenRun(() -> result.completeExceptionally(new TooManyWaitingReadsException(MAX_WAITING_SCANS)));
            return result;
            // A pool that cannot start a thread throws OutOfMemoryError.
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            return CompletableFuture.failedFuture(new TooManyWaitingReadsException(MAX_WAITING_SCANS));
        }
    }

    private static CompletableFuture<HttpResponse> send(ServiceRequestContext ctx, int rows, ResponseBody.Writer body) {
        return MemoryLimitedResponses.build(
                ctx, (long) ROW_BYTES * rows, () -> MemoryLimitedResponses.send(ctx, HEADERS, body));
    }

    private static void requireKnown(QueryParams given, List<String> known) {
        for (String name : given.names()) {
            if (!known.contains(name) || given.getAll(name).size() > 1) {
                throw new FieldValidationException(
                        name, given.get(name, ""), "only the parameters " + known + ", each at most once");
            }
        }
    }

    private static int limit(QueryParams given) {
        return limit(given, MAX_ROWS);
    }

    private static int limit(QueryParams given, int max) {
        String text = given.get(LIMIT, Integer.toString(DEFAULT_ROWS));
        if (!text.matches("[1-9][0-9]{0,8}") || Integer.parseInt(text) > max) {
            throw new FieldValidationException(LIMIT, text, "1.." + max);
        }
        return Integer.parseInt(text);
    }

    /** Returns the constant that a parameter names, or null if it is empty. */
    private static <E extends Enum<E>> @Nullable E constant(QueryParams given, String name, Class<E> type) {
        String text = given.get(name, "");
        if (text.isEmpty()) {
            return null;
        }
        return EnumSet.allOf(type).stream()
                .filter(each -> each.name().equals(text))
                .findAny()
                .orElseThrow(() -> new FieldValidationException(name, text, "one of " + EnumSet.allOf(type)));
    }

    private static boolean flag(QueryParams given, String name) {
        String text = given.get(name, "false");
        if (!text.matches("true|false")) {
            throw new FieldValidationException(name, text, "true or false");
        }
        return Boolean.parseBoolean(text);
    }
}
