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
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.search.CatalogSearchScan;
import io.serviceregistry.node.api.search.SearchQuery;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.node.protocol.http.ResponseBody;
import io.serviceregistry.node.protocol.http.StalenessHeader;
import io.serviceregistry.node.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;

/**
 * Serves the catalog queries below {@code /v1/ui/}, which compute on the node what would be too large for the web UI to download. They are not
 * part of the public API. All reads are local, so they work without a majority.
 */
public final class UiDataRoutes implements HttpRoutes {
    /** Maximum number of catalog scans that wait while one runs. */
    public static final int MAX_WAITING_SCANS = 8;

    private static final int DEFAULT_ROWS = 200;
    private static final int MAX_ROWS = 1_000;

    /** Estimated size of one row of a response, in bytes. */
    private static final int ROW_BYTES = 300;

    private static final String QUERY = "q";
    private static final String LIMIT = "limit";
    private static final String UNHEALTHY = "unhealthy";

    private static final ResponseHeaders HEADERS = ResponseHeaders.builder(HttpStatus.OK)
            .contentType(MediaType.JSON)
            .set(HttpHeaderNames.CACHE_CONTROL, "no-store")
            .set(HttpHeaderNames.X_CONTENT_TYPE_OPTIONS, "nosniff")
            .build();

    private final CatalogReadSource catalog;
    private final Executor scans;
    private final Clock clock;

    /**
     * Creates the routes.
     *
     * @param scans runs catalog scans, and rejects them if {@link #MAX_WAITING_SCANS} are waiting
     */
    public UiDataRoutes(CatalogReadSource catalog, Executor scans, Clock clock) {
        this.catalog = catalog;
        this.scans = scans;
        this.clock = clock;
    }

    @Override
    public void addTo(ServerBuilder server) {
        route(server, "search", List.of(QUERY, LIMIT), ctx -> {
            SearchQuery query = SearchQuery.parse(QUERY, ctx.queryParams().get(QUERY, ""));
            return scan(ctx, scan -> scan.instances(query), UiJson::instances);
        });
        route(server, "hosts", List.of(QUERY, UNHEALTHY, LIMIT), ctx -> {
            String text = ctx.queryParams().get(QUERY, "");
            boolean unhealthyOnly = flag(ctx.queryParams(), UNHEALTHY);
            return scan(ctx, scan -> scan.hosts(text, unhealthyOnly), UiJson::hosts);
        });
        route(
                server,
                "unhealthy",
                List.of(LIMIT),
                ctx -> scan(ctx, CatalogSearchScan::unhealthyServices, UiJson::services));
    }

    private static void route(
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

    private <T> CompletableFuture<HttpResponse> scan(
            ServiceRequestContext ctx,
            Function<CatalogSearchScan, CatalogSearchScan.Result<T>> query,
            Function<CatalogSearchScan.Result<T>, ResponseBody.Writer> toJson) {
        int limit = limit(ctx.queryParams());
        return catalog.view(
                        HttpCallerResolver.of(ctx),
                        ReadConsistencyParameters.LOCAL,
                        RequiredPermission.of(AccessVerb.DISCOVER, AccessScope.ANY_SERVICE))
                .thenCompose(from -> submit(from, limit, query)
                        .thenCompose(result -> send(ctx, result.rows().size(), toJson.apply(result)))
                        .thenApply(response -> StalenessHeader.addTo(response, from)));
    }

    private <R> CompletableFuture<R> submit(AuthorizedReadView from, int limit, Function<CatalogSearchScan, R> query) {
        try {
            return CompletableFuture.supplyAsync(() -> query.apply(new CatalogSearchScan(from, limit, clock)), scans);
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
        String text = given.get(LIMIT, Integer.toString(DEFAULT_ROWS));
        if (!text.matches("[1-9][0-9]{0,3}") || Integer.parseInt(text) > MAX_ROWS) {
            throw new FieldValidationException(LIMIT, text, "1.." + MAX_ROWS);
        }
        return Integer.parseInt(text);
    }

    private static boolean flag(QueryParams given, String name) {
        String text = given.get(name, "false");
        if (!text.matches("true|false")) {
            throw new FieldValidationException(name, text, "true or false");
        }
        return Boolean.parseBoolean(text);
    }
}
