package io.serviceregistry.node.protocol.simple;

import static com.linecorp.armeria.common.HttpMethod.DELETE;
import static com.linecorp.armeria.common.HttpMethod.GET;
import static com.linecorp.armeria.common.HttpMethod.POST;
import static com.linecorp.armeria.common.HttpMethod.PUT;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.cluster.NodeHealth;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.operation.RenewByKeyOperation;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.http.ConditionalHeaders;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.node.protocol.http.RawRequestPath;
import io.serviceregistry.node.protocol.http.RequestMetricsDecorator;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The routes of the simple HTTP API. Every node serves all of them, without redirecting to the leader. */
public final class SimpleApiRoutes implements HttpRoutes {
    private final SimpleRegistrationHandler registrations;
    private final SimpleDiscoveryHandler discovery;
    private final Supplier<NodeHealth> health;

    /** {@code health} must not block. {@code random} shuffles the instances in responses, and must be thread-safe. */
    public SimpleApiRoutes(
            RegistrationOperations registrations,
            DiscoveryOperations discovery,
            Supplier<NodeHealth> health,
            RandomGenerator random) {
        this.registrations =
                new SimpleRegistrationHandler(registrations, new RenewByKeyOperation(discovery, registrations));
        this.discovery =
                new SimpleDiscoveryHandler(discovery, new InstanceOrderer(random), new CallableInstanceCache());
        this.health = health;
    }

    @Override
    public void addTo(ServerBuilder server) {
        post(server, "/register", registrations::register);
        post(server, "/heartbeat", registrations::renew);
        post(server, "/deregister", registrations::deregister);
        addRoute(server, PUT, "/heartbeat/{id}", ctx -> registrations.renewById(ctx, name(ctx)));
        addRoute(server, DELETE, "/deregister/{id}", ctx -> registrations.deregisterById(ctx, name(ctx)));
        addRoute(server, GET, "/discover/{service}", ctx -> discovery.discover(ctx, name(ctx)));
        addRoute(server, GET, "/services", discovery::services);
        addRoute(server, GET, "/services/{service}/instances", ctx -> discovery.instances(ctx, name(ctx)));
        addRoute(server, GET, "/health", ctx -> health());
    }

    private static void post(
            ServerBuilder server,
            String path,
            BiFunction<ApiCaller, LenientJsonObject, CompletableFuture<HttpResponse>> call) {
        HttpService service = (ctx, request) ->
                SimpleApiResponses.respondWithBody(ctx, request, body -> call.apply(HttpCallerResolver.of(ctx), body));
        addRoute(server, POST, path, service);
    }

    private static void addRoute(
            ServerBuilder server, HttpMethod method, String path, Function<ServiceRequestContext, HttpResponse> call) {
        addRoute(server, method, path, (ctx, request) -> call.apply(ctx));
    }

    private static void addRoute(ServerBuilder server, HttpMethod method, String path, HttpService service) {
        server.route().methods(method).path(path).build((ctx, request) -> {
            RequestMetricsDecorator.setOperation(ctx, method + " " + path);
            if (method != GET) {
                try {
                    ConditionalHeaders.requireNone(request.headers(), "none: only the calls of /v1/ have conditions");
                } catch (FieldValidationException e) {
                    return ProblemMapper.httpResponse(e, CallKind.WRITE);
                }
            }
            return service.serve(ctx, request);
        });
    }

    private HttpResponse health() {
        NodeHealth now = health.get();
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("status", now.acceptsTraffic() ? "healthy" : "unhealthy");
        if (!now.acceptsTraffic()) {
            json.put("reason", now.notReadyReason());
        }
        json.put("node", now.nodeId());
        json.put("role", now.role().name().toLowerCase(Locale.ROOT));
        return HttpResponse.of(
                now.acceptsTraffic() ? HttpStatus.OK : HttpStatus.SERVICE_UNAVAILABLE, MediaType.JSON, json.toString());
    }

    /** Returns the name in the request path, which is always the second segment. Consecutive slashes count as one. */
    private static String name(ServiceRequestContext ctx) {
        return RawRequestPath.decodeSegment(
                RawRequestPath.unescape(ctx.rawPath()).split("/+", -1)[2]);
    }
}
