package io.serviceregistry.node.http.small;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.http.Conditions;
import io.serviceregistry.node.http.HttpCallers;
import io.serviceregistry.node.http.HttpRoutes;
import io.serviceregistry.node.http.ObservedRequests;
import io.serviceregistry.node.http.Problems;
import io.serviceregistry.node.http.RawPath;
import io.serviceregistry.node.service.Caller;
import io.serviceregistry.node.service.Discovery;
import io.serviceregistry.node.service.InvalidFieldException;
import io.serviceregistry.node.service.KeyedRenewals;
import io.serviceregistry.node.service.NodeStatus;
import io.serviceregistry.node.service.Registrations;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The routes of the simple HTTP API. Every node serves all of them, without redirecting to the leader. */
public final class SmallRegistryRoutes implements HttpRoutes {
    private final RegistrationCalls registrations;
    private final DiscoveryCalls discovery;
    private final Supplier<NodeStatus> status;

    /**
     * Creates the routes.
     *
     * @param status must not block
     * @param random shuffles instances in responses; must be thread-safe
     */
    public SmallRegistryRoutes(
            Registrations registrations, Discovery discovery, Supplier<NodeStatus> status, RandomGenerator random) {
        this.registrations = new RegistrationCalls(registrations, new KeyedRenewals(discovery, registrations));
        this.discovery = new DiscoveryCalls(discovery, new Balancer(random));
        this.status = status;
    }

    @Override
    public void addTo(ServerBuilder server) {
        post(server, "/register", registrations::register);
        post(server, "/heartbeat", registrations::renew);
        post(server, "/deregister", registrations::deregister);
        at(server, HttpMethod.PUT, "/heartbeat/{id}", ctx -> registrations.renewById(HttpCallers.of(ctx), name(ctx)));
        at(
                server,
                HttpMethod.DELETE,
                "/deregister/{id}",
                ctx -> registrations.deregisterById(HttpCallers.of(ctx), name(ctx)));
        at(server, HttpMethod.GET, "/discover/{service}", ctx -> discovery.discover(ctx, name(ctx)));
        at(server, HttpMethod.GET, "/services", discovery::services);
        at(server, HttpMethod.GET, "/services/{service}/instances", ctx -> discovery.instances(ctx, name(ctx)));
        at(server, HttpMethod.GET, "/health", ctx -> health());
    }

    private static void post(
            ServerBuilder server, String path, BiFunction<Caller, JsonBody, CompletableFuture<HttpResponse>> call) {
        at(
                server,
                HttpMethod.POST,
                path,
                (ctx, request) -> Call.answerBody(request, body -> call.apply(HttpCallers.of(ctx), body)));
    }

    private static void at(
            ServerBuilder server, HttpMethod method, String path, Function<ServiceRequestContext, HttpResponse> call) {
        at(server, method, path, (ctx, request) -> call.apply(ctx));
    }

    private static void at(ServerBuilder server, HttpMethod method, String path, HttpService service) {
        server.route().methods(method).path(path).build((ctx, request) -> {
            ObservedRequests.named(ctx, method + " " + path);
            if (method != HttpMethod.GET) {
                try {
                    Conditions.requireNone(request.headers(), "none: only the calls of /v1/ have conditions");
                } catch (InvalidFieldException e) {
                    return Problems.response(e, Kind.WRITE).toHttpResponse();
                }
            }
            return service.serve(ctx, request);
        });
    }

    private HttpResponse health() {
        NodeStatus now = status.get();
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("status", now.ready() ? "healthy" : "unhealthy");
        if (!now.ready()) {
            json.put("reason", now.notReadyReason());
        }
        json.put("node", now.nodeId());
        json.put("role", now.role().name().toLowerCase(Locale.ROOT));
        return HttpResponse.of(
                now.ready() ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE, MediaType.JSON, json.toString());
    }

    /** Returns the name in the request path, which is always the second segment. Consecutive slashes count as one. */
    private static String name(ServiceRequestContext ctx) {
        return RawPath.name(RawPath.of(ctx.rawPath()).split("/+", -1)[2]);
    }
}
