package io.serviceregistry.node.protocol.consul.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.util.TimeoutMode;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.internal.consul.ConsulFilterParser;
import io.serviceregistry.internal.consul.ConsulHeaders;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.protocol.http.MemoryLimitedRequests;
import io.serviceregistry.node.protocol.http.RequestMetricsDecorator;
import io.serviceregistry.node.protocol.http.json.JsonRequestParser;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * A request to the Consul API.
 *
 * @param node the Consul node whose agent the client assumes it is calling
 * @param name the decoded rest of the path after the route; may be empty
 */
public record ConsulRequest(
        ServiceRequestContext context,
        AggregatedHttpRequest request,
        QueryParams query,
        ApiCaller caller,
        ConsulInstanceData.Node node,
        String route,
        String name,
        FilterBudget budget) {
    /**
     * Maximum request body size, equal to the limit of an instance's origin document. A registration keeps its body in memory while it
     * waits for a leader.
     */
    private static final int MAX_BODY_BYTES = 64 << 10;

    public ConsulRequest {
        // KV values have their own size limit, and an agent may list thousands of services.
        boolean mayBeLarge = request.method() == HttpMethod.PUT
                && (route.equals("kv/") || route.equals("txn") || route.equals("agent/monitored"));
        if (!mayBeLarge && request.content().length() > MAX_BODY_BYTES) {
            throw new ConsulApiException(413, "Request body too large, max size: " + MAX_BODY_BYTES + " bytes");
        }
    }

    public ConsulRequest withNode(ConsulInstanceData.Node other) {
        return new ConsulRequest(context, request, query, caller, other, route, name, budget);
    }

    public ConsulRequest withoutParameter(String parameter) {
        QueryParams others = query.toBuilder().removeAndThen(parameter).build();
        return new ConsulRequest(context, request, others, caller, node, route, name, budget);
    }

    /** Returns true if one of the registry's agents has sent or forwarded the request. */
    public boolean isFromAgent() {
        return request.headers().getAll("via").stream().anyMatch(via -> via.contains(ConsulHeaders.AGENT_VIA));
    }

    public boolean has(String parameter) {
        return query.contains(parameter);
    }

    /** Returns the value of a query parameter, or an empty string if it is absent. */
    public String parameter(String parameter) {
        return query.get(parameter, "");
    }

    public List<String> parameters(String parameter) {
        List<String> values = query.getAll(parameter);
        return values.isEmpty()
                ? values
                : values.stream().filter(value -> !value.isEmpty()).distinct().toList();
    }

    /** Returns the value of a boolean query parameter. A parameter that is present without a value is true. */
    public boolean flag(String parameter) {
        return switch (parameter(parameter).toLowerCase(Locale.ROOT)) {
            case "" -> has(parameter);
            case "1", "t", "true" -> true;
            case "0", "f", "false" -> false;
            default ->
                throw ConsulApiException.invalid("Invalid value for ?" + parameter + " (expected: true or false)");
        };
    }

    /** Parses the {@code filter} parameters, which may use the given selectors of the {@link ConsulFilterParser}. */
    public Predicate<JsonNode> filter(String selectors) {
        return ConsulFilterParser.parse(
                parameters("filter"),
                selectors,
                budget,
                bytes -> MemoryLimitedRequests.retain(context, request, bytes));
    }

    /** Parses the request body as a JSON object, regardless of its content type. */
    public ConsulJsonObject body() {
        return new ConsulJsonObject("body", json());
    }

    /** Parses the request body as any JSON value, regardless of its content type. */
    public JsonNode json() {
        return JsonRequestParser.read(request, MemoryLimitedRequests.parsedMemory(context, request));
    }

    /**
     * Returns a future that completes when {@code wait} does, the timeout elapses, or the node sends the client away. It fails as soon as the
     * client disconnects.
     */
    public CompletableFuture<Void> awaitWithTimeout(long millis, CompletableFuture<Void> wait) {
        var unused = context.log().whenComplete().thenRun(() -> wait.complete(null));
        caller.reconnect().completeWhenRaised(wait);
        extendTimeout(millis);
        return completeAfter(millis, wait);
    }

    /**
     * Returns a future that completes after a short delay, or then fails if the client has disconnected. Registers no callback on the
     * request, so it can be called repeatedly.
     */
    public CompletableFuture<Void> pause(long millis) {
        setTimeout(millis); // the client did not ask for this wait, so it counts as latency
        return completeAfter(millis, new CompletableFuture<>());
    }

    /** Extends the request timeout so that the request can wait this much longer for an external event. */
    public void extendTimeout(long millis) {
        RequestMetricsDecorator.markLongLived(context);
        setTimeout(millis);
    }

    private void setTimeout(long millis) {
        context.setRequestTimeout(
                TimeoutMode.SET_FROM_NOW, caller.timeout().multipliedBy(3).plusMillis(millis));
    }

    private CompletableFuture<Void> completeAfter(long millis, CompletableFuture<Void> wait) {
        ScheduledExecutorService loop = context.eventLoop();
        var timer = loop.schedule(() -> wait.complete(null), millis, TimeUnit.MILLISECONDS);
        var unused = wait.whenComplete((done, failure) -> timer.cancel(false));
        return wait.thenRunAsync(
                () -> {
                    if (context.log().isComplete()) {
                        throw new ConsulApiException(499, "The client closed the request");
                    }
                },
                loop);
    }
}
