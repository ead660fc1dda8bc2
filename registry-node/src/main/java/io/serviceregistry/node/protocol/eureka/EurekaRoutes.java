package io.serviceregistry.node.protocol.eureka;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.POST;
import static com.linecorp.armeria.common.HttpMethod.PUT;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.ApiOperations;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.protocol.eureka.EurekaQuery.Kind;
import io.serviceregistry.node.protocol.eureka.model.EurekaAppNames;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstance;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstanceParser;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.eureka.model.EurekaMapper;
import io.serviceregistry.node.protocol.http.BusyPollingDetector;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.MemoryLimitedRequests;
import io.serviceregistry.node.time.Clock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Routes Eureka's REST operations. Reads are served from this node's local state, so they work without a quorum. A node that has not caught
 * up returns 503, because clients would accept an empty list as the truth.
 */
public final class EurekaRoutes implements HttpRoutes {
    /** The header that marks a request as replication. A Eureka server does not replicate such a request further. */
    public static final String REPLICATION_HEADER = "x-netflix-discovery-replication";

    private static final List<String> BASES = List.of("/eureka", "/eureka/v2", "/v2");
    private static final String INSTANCE = "/apps/:app/:id";

    /** The caches from which responses are assembled may use the heap size divided by this. */
    private static final int CACHE_HEAP_DIVISOR = 12;

    private final String namespace;
    private final ApiOperations operations;
    private final EurekaPeerTracker peers;
    private final EurekaRejectionLog rejections;
    private final Clock clock;
    private final Executor bodyExecutor;
    private final EurekaRegions regions;
    private final EurekaFetchHandler fetches;
    private final EurekaHeartbeatBatcher heartbeats;

    /** Creates the routes. Small request bodies are parsed on {@code bodyExecutor}. */
    public EurekaRoutes(
            EurekaContext context,
            Consumer<EurekaListEntry> forwardToPeers,
            Executor bodyExecutor,
            EurekaThreads threads) {
        this.namespace = context.namespace();
        this.operations = context.operations();
        this.peers = new EurekaPeerTracker(context, forwardToPeers);
        this.rejections = new EurekaRejectionLog(context.clock());
        this.clock = context.clock();
        this.bodyExecutor = bodyExecutor;
        this.heartbeats = new EurekaHeartbeatBatcher(operations.watches()::now);
        this.regions = new EurekaRegions(context);
        this.fetches = new EurekaFetchHandler(
                context, threads, (int) Math.min(1 << 30, Runtime.getRuntime().maxMemory() / CACHE_HEAP_DIVISOR));
    }

    @Override
    public void addTo(ServerBuilder server) {
        get(server, "/apps", Kind.ALL);
        get(server, "/apps/delta", Kind.DELTA);
        get(server, "/apps/:app", Kind.APP);
        get(server, INSTANCE, Kind.INSTANCE);
        get(server, "/instances/:id", Kind.INSTANCE);
        get(server, "/vips/:vip", Kind.VIP);
        get(server, "/svips/:vip", Kind.SECURE_VIP);
        post(server, "/apps/:app", this::registerOrLog);
        post(server, "/peerreplication/batch", this::replicate);
        route(server, PUT, INSTANCE, this::heartbeat);
        change(server, DELETE, INSTANCE, this::cancel);
        change(server, PUT, INSTANCE + "/status", call -> instance(call).setOverride(call.statusValue("")));
        change(server, DELETE, INSTANCE + "/status", call -> instance(call).clearOverride(call.statusValue("UNKNOWN")));
        change(server, PUT, INSTANCE + "/metadata", call -> instance(call).addMetadata(call.parameters()));
    }

    /** Updates the cached parts of the full list. The future fails if the node serves no reads. */
    public CompletableFuture<Void> prepareFullList() {
        return completedFuture(ApiCaller.INTERNAL)
                .thenCompose(node -> regions.read(node, ""))
                .thenCompose(local -> fetches.prepareFullList(local.views().get(0)));
    }

    private CompletableFuture<AggregatedHttpResponse> replicate(EurekaRequest call, JsonNode body) {
        return EurekaReplicationBatch.process(
                body, (app, id) -> instance(call, app, id, true), rejections, clock.wallMillis());
    }

    private CompletableFuture<AggregatedHttpResponse> registerOrLog(EurekaRequest call, JsonNode body) {
        CompletableFuture<AggregatedHttpResponse> response =
                completedFuture(body).thenCompose(json -> register(call, json));
        return call.isFromPeer()
                ? response.exceptionally(failure -> rejections.respond(
                        call.pathParameter("app"),
                        body.at("/instance/instanceId").asText(),
                        failure))
                : response;
    }

    private CompletableFuture<AggregatedHttpResponse> register(EurekaRequest call, JsonNode body) {
        EurekaInstance given = EurekaInstanceParser.parse(body);
        if (!EurekaAppNames.toService(given.app()).equals(EurekaAppNames.toService(call.pathParameter("app")))) {
            throw new FieldValidationException("app", given.app(), "the application in the path");
        }
        return instance(call, given.app(), given.id(), call.isFromPeer())
                .register(given, clock.wallMillis())
                .thenApply(done -> EurekaResponses.empty(HttpStatus.NO_CONTENT));
    }

    /**
     * Handles a heartbeat. The response never has a body: the Netflix client would parse it as an instance, fail, and ignore the status.
     */
    private CompletableFuture<HttpResponse> heartbeat(ServiceRequestContext ctx, EurekaRequest call) {
        return completedFuture(instance(call))
                .thenCompose(instance -> instance.heartbeat(call.dirtyMillis(), pacing(ctx, instance)))
                .exceptionally(failure -> EurekaResponses.failure(failure).status())
                .thenApply(EurekaRoutes::empty);
    }

    /**
     * Returns the batching policy for a heartbeat. Heartbeats from a Eureka server are not delayed, because its replication timeout is
     * short; neither are back-to-back requests on one connection.
     */
    private EurekaHeartbeatBatcher.RenewalPolicy pacing(ServiceRequestContext ctx, EurekaInstanceWriter instance) {
        if (instance.fromPeer() || BusyPollingDetector.track(ctx, clock)) {
            return EurekaHeartbeatBatcher.RenewalPolicy.IMMEDIATE;
        }
        ScheduledExecutorService timer = ctx.eventLoop().withoutContext();
        return heartbeats.policyFor(instance.stored().key(), task -> {
            var unused = timer.schedule(task, EurekaHeartbeatBatcher.WINDOW.toNanos(), TimeUnit.NANOSECONDS);
        });
    }

    private CompletableFuture<HttpStatus> cancel(EurekaRequest call) {
        EurekaInstanceWriter instance = instance(call);
        return heartbeats.flush(instance.stored().key()).thenCompose(flushed -> instance.cancel(call.dirtyMillis()));
    }

    private CompletableFuture<HttpResponse> fetch(ServiceRequestContext ctx, EurekaRequest call, Kind kind) {
        String name = kind == Kind.INSTANCE
                ? EurekaMapper.key(namespace, "", call.id()).instanceId()
                : call.pathParameter("vip");
        EurekaQuery query = new EurekaQuery(kind, call.pathParameter("app"), name);
        String remotes = kind == Kind.ALL || kind == Kind.DELTA ? call.query().get("regions", "") : "";
        return regions.read(call.caller(), remotes)
                .thenCompose(read -> fetches.respond(
                                ctx,
                                query,
                                EurekaResponseFormat.accepted(call.headers()),
                                call.acceptsGzip(),
                                read.views())
                        .thenApply(read::addHeadersTo));
    }

    private EurekaInstanceWriter instance(EurekaRequest call) {
        return instance(call, call.pathParameter("app"), call.id(), call.isFromPeer());
    }

    private EurekaInstanceWriter instance(EurekaRequest call, String app, String id, boolean fromPeer) {
        InstanceKey key = EurekaMapper.key(namespace, app, id);
        return new EurekaInstanceWriter(new EurekaInstanceStore(operations, call.caller(), key), fromPeer, peers);
    }

    private void get(ServerBuilder server, String path, Kind kind) {
        route(server, GET, path, (ctx, call) -> fetch(ctx, call, kind));
    }

    private static HttpResponse empty(HttpStatus status) {
        return EurekaResponses.empty(status).toHttpResponse();
    }

    private static void change(
            ServerBuilder server,
            HttpMethod method,
            String path,
            Function<EurekaRequest, CompletableFuture<HttpStatus>> write) {
        route(server, method, path, (ctx, call) -> write.apply(call).thenApply(EurekaRoutes::empty));
    }

    private void post(
            ServerBuilder server,
            String path,
            BiFunction<EurekaRequest, JsonNode, CompletableFuture<AggregatedHttpResponse>> write) {
        route(server, POST, path, (ctx, call) -> completedFuture(withBody(ctx, call, body -> write.apply(call, body))));
    }

    /** Reads the request body and passes it to {@code write}. The HTTP server itself responds if the body is too large or truncated. */
    private HttpResponse withBody(
            ServiceRequestContext ctx,
            EurekaRequest call,
            Function<JsonNode, CompletableFuture<AggregatedHttpResponse>> write) {
        CompletableFuture<AggregatedHttpResponse> response = MemoryLimitedRequests.aggregate(ctx.request())
                .thenCompose(request -> MemoryLimitedRequests.handle(
                                ctx,
                                request,
                                call::caller,
                                () -> parse(ctx, request).thenCompose(write))
                        .exceptionally(EurekaResponses::failure));
        return HttpResponse.of(response.thenApply(AggregatedHttpResponse::toHttpResponse));
    }

    private CompletableFuture<JsonNode> parse(ServiceRequestContext ctx, AggregatedHttpRequest request) {
        return CompletableFuture.supplyAsync(
                () -> EurekaBodyReader.read(
                        request, (int) ctx.maxRequestLength(), MemoryLimitedRequests.parsedMemory(ctx, request)),
                MemoryLimitedRequests.isLarge(request.content()) ? Runnable::run : bodyExecutor);
    }

    /**
     * Returns the path under each base path, also with an id of two segments. Instances registered through the Consul API have ids of the
     * form {@code NODE/ID}, which scripts copy into paths unencoded.
     */
    private static List<String> pathVariants(String path) {
        return BASES.stream()
                .flatMap(base -> Stream.of(base + path, base + path.replace(":id", ":node/:id")))
                .distinct()
                .toList();
    }

    private static void route(
            ServerBuilder server,
            HttpMethod method,
            String path,
            BiFunction<ServiceRequestContext, EurekaRequest, CompletableFuture<HttpResponse>> response) {
        for (String route : pathVariants(path)) {
            server.route().methods(method).path(route).build(service(route, response));
        }
    }

    /** Returns the service of a route. Every failure, including one while the request is parsed, becomes a Eureka error response. */
    static HttpService service(
            String route, BiFunction<ServiceRequestContext, EurekaRequest, CompletableFuture<HttpResponse>> response) {
        List<String> segments = List.of(route.substring(1).split("/", -1));
        return (ctx, request) -> HttpResponse.of(completedFuture(ctx)
                .thenCompose(any -> response.apply(ctx, EurekaRequest.of(ctx, segments)))
                .exceptionally(failure -> EurekaResponses.failure(failure).toHttpResponse()));
    }
}
