package io.serviceregistry.node.eureka;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.eureka.Question.Kind;
import io.serviceregistry.node.http.AgeHeader;
import io.serviceregistry.node.http.BackToBack;
import io.serviceregistry.node.http.HttpRoutes;
import io.serviceregistry.node.service.InvalidFieldException;
import io.serviceregistry.node.service.UseCases;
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
final class EurekaRoutes implements HttpRoutes {
    private static final List<String> BASES = List.of("/eureka", "/eureka/v2", "/v2");
    private static final String INSTANCE = "/apps/:app/:id";

    /** The caches from which responses are assembled may use the heap size divided by this. */
    private static final int SHARE_OF_ANSWERS = 12;

    private final String namespace;
    private final UseCases useCases;
    private final PeerTalk peers;
    private final Clock clock;
    private final Executor bodies;
    private final Fetches fetches;
    private final HeartbeatBatches heartbeats;

    /** Creates the routes. Request bodies are parsed on {@code bodies}, and responses are encoded on {@code lists}, a dedicated thread. */
    EurekaRoutes(LocalSide local, Consumer<Listed> errands, Executor bodies, Executor lists) {
        this.namespace = local.namespace();
        this.useCases = local.useCases();
        this.peers = new PeerTalk(local, errands);
        this.clock = local.clock();
        this.bodies = bodies;
        this.heartbeats = new HeartbeatBatches(useCases.watches()::now);
        this.fetches =
                new Fetches(lists, (int) Math.min(1 << 30, Runtime.getRuntime().maxMemory() / SHARE_OF_ANSWERS));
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
        post(server, "/apps/:app", this::register);
        post(
                server,
                "/peerreplication/batch",
                (call, body) -> Batch.take(body, (app, id) -> instance(call, app, id, true), clock.wallMillis()));
        route(server, HttpMethod.PUT, INSTANCE, this::heartbeat);
        change(server, HttpMethod.DELETE, INSTANCE, this::cancel);
        change(
                server,
                HttpMethod.PUT,
                INSTANCE + "/status",
                call -> instance(call).override(call.value("")));
        change(
                server,
                HttpMethod.DELETE,
                INSTANCE + "/status",
                call -> instance(call).clearOverride(call.value("UNKNOWN")));
        change(
                server,
                HttpMethod.PUT,
                INSTANCE + "/metadata",
                call -> instance(call).addMetadata(call.parameters()));
    }

    private CompletableFuture<AggregatedHttpResponse> register(Call call, JsonNode body) {
        EurekaInstance given = InstanceReader.read(body);
        if (!given.app().equalsIgnoreCase(call.name("app"))) {
            throw new InvalidFieldException("app", given.app(), "the application in the path");
        }
        return instance(call, given.app(), given.id(), call.isOfPeer())
                .register(given, clock.wallMillis())
                .thenApply(done -> Answers.empty(HttpStatus.NO_CONTENT));
    }

    /**
     * Handles a heartbeat. The response never has a body: the Netflix client would parse it as an instance, fail, and ignore the status.
     */
    private CompletableFuture<HttpResponse> heartbeat(ServiceRequestContext ctx, Call call) {
        return completedFuture(instance(call))
                .thenCompose(instance -> instance.heartbeat(call.dirtyMillis(), pacing(ctx, instance)))
                .exceptionally(failure -> Answers.failure(failure).status())
                .thenApply(status -> Answers.empty(status).toHttpResponse());
    }

    /**
     * Returns the batching policy for a heartbeat. Heartbeats from a Eureka server are not delayed, because its replication timeout is
     * short; neither are back-to-back requests on one connection.
     */
    private HeartbeatBatches.Pacing pacing(ServiceRequestContext ctx, Lifecycle instance) {
        if (instance.ofPeer() || BackToBack.track(ctx, clock)) {
            return HeartbeatBatches.Pacing.IMMEDIATE;
        }
        ScheduledExecutorService timer = ctx.eventLoop().withoutContext();
        return heartbeats.pacing(instance.stored().key(), task -> {
            var unused = timer.schedule(task, HeartbeatBatches.WINDOW.toNanos(), TimeUnit.NANOSECONDS);
        });
    }

    private CompletableFuture<HttpStatus> cancel(Call call) {
        Lifecycle instance = instance(call);
        return heartbeats.flush(instance.stored().key()).thenCompose(flushed -> instance.cancel(call.dirtyMillis()));
    }

    private CompletableFuture<HttpResponse> fetch(ServiceRequestContext ctx, Call call, Kind kind) {
        String name = kind == Kind.INSTANCE
                ? EurekaMapper.key(namespace, "", call.id()).instanceId()
                : call.name("vip");
        Question question = new Question(kind, call.name("app"), name);
        return useCases.pastChanges()
                .namespace(call.caller(), namespace, StoredInstance.LOCAL)
                .thenCompose(
                        view -> fetches.answer(ctx, question, Format.accepted(call.headers()), call.takesGzip(), view)
                                .thenApply(answer -> AgeHeader.on(answer, view.from())));
    }

    private Lifecycle instance(Call call) {
        return instance(call, call.name("app"), call.id(), call.isOfPeer());
    }

    private Lifecycle instance(Call call, String app, String id, boolean ofPeer) {
        InstanceKey key = EurekaMapper.key(namespace, app, id);
        return new Lifecycle(new StoredInstance(useCases, call.caller(), key), ofPeer, peers);
    }

    private void get(ServerBuilder server, String path, Kind kind) {
        route(server, HttpMethod.GET, path, (ctx, call) -> fetch(ctx, call, kind));
    }

    private static void change(
            ServerBuilder server, HttpMethod method, String path, Function<Call, CompletableFuture<HttpStatus>> write) {
        route(
                server,
                method,
                path,
                (ctx, call) -> write.apply(call)
                        .thenApply(status -> Answers.empty(status).toHttpResponse()));
    }

    private void post(
            ServerBuilder server,
            String path,
            BiFunction<Call, JsonNode, CompletableFuture<AggregatedHttpResponse>> write) {
        route(
                server,
                HttpMethod.POST,
                path,
                (ctx, call) -> completedFuture(withBody(ctx, body -> write.apply(call, body))));
    }

    /** Reads the request body and passes it to {@code write}. The HTTP server itself responds if the body is too large or truncated. */
    private HttpResponse withBody(
            ServiceRequestContext ctx, Function<JsonNode, CompletableFuture<AggregatedHttpResponse>> write) {
        CompletableFuture<AggregatedHttpResponse> answer = ctx.request()
                .aggregate()
                .thenCompose(request -> completedFuture(request)
                        .thenApplyAsync(whole -> Bodies.read(whole, (int) ctx.maxRequestLength()), bodies)
                        .thenCompose(write)
                        .exceptionally(Answers::failure));
        return HttpResponse.of(answer.thenApply(AggregatedHttpResponse::toHttpResponse));
    }

    /**
     * Returns the path under each base path, also with an id of two segments. Instances registered through the Consul API have ids of the
     * form {@code NODE/ID}, which scripts copy into paths unencoded.
     */
    private static List<String> spellings(String path) {
        return BASES.stream()
                .flatMap(base -> Stream.of(base + path, base + path.replace(":id", ":node/:id")))
                .distinct()
                .toList();
    }

    private static void route(
            ServerBuilder server,
            HttpMethod method,
            String path,
            BiFunction<ServiceRequestContext, Call, CompletableFuture<HttpResponse>> answer) {
        for (String route : spellings(path)) {
            List<String> places = List.of(route.substring(1).split("/", -1));
            server.route()
                    .methods(method)
                    .path(route)
                    .build((ctx, request) -> HttpResponse.of(completedFuture(Call.of(ctx, places))
                            .thenCompose(call -> answer.apply(ctx, call))
                            .exceptionally(failure -> Answers.failure(failure).toHttpResponse())));
        }
    }
}
