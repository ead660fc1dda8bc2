package io.serviceregistry.node.outcome;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.logging.RequestLog;
import com.linecorp.armeria.common.logging.RequestLogAccess;
import com.linecorp.armeria.common.metric.NoopMeterRegistry;
import com.linecorp.armeria.common.util.EventLoopGroups;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.Server;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.ServiceRequestContextWrapper;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.protocol.http.HttpRoutes;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Calls the handlers of HTTP routes on the calling thread. Their server is never started. */
final class InMemoryHttp {
    private static final JsonMapper JSON = new JsonMapper();
    private static final AttributeKey<MemoryReservation> RESERVATION =
            AttributeKey.valueOf(MemoryLimitedResponses.class, "RESERVATION");

    /** The contexts by URL. Armeria builds a whole server for each, so they are reused. */
    private static final ThreadLocal<Map<String, ServiceRequestContext>> CONTEXTS =
            ThreadLocal.withInitial(HashMap::new);

    private final InMemoryNode node;
    private final Map<String, HttpService> handlers = new HashMap<>();

    InMemoryHttp(InMemoryNode node, HttpRoutes... routes) {
        this.node = node;
        ServerBuilder server = Server.builder().meterRegistry(NoopMeterRegistry.get());
        Stream.of(routes).forEach(each -> each.addTo(server));
        server.build().serviceConfigs().stream()
                .filter(each -> each.route().methods().contains(HttpMethod.GET))
                .forEach(each -> handlers.putIfAbsent(shapeOf(each.route().patternString()), each.service()));
    }

    /** Returns the response of the route with the given pattern, or an empty array for the status 404. */
    JsonNode get(String pattern, String url) {
        HttpRequest request = HttpRequest.of(RequestHeaders.of(HttpMethod.GET, url, "accept", "application/json"));
        ServiceRequestContext context = CONTEXTS.get()
                .computeIfAbsent(
                        url,
                        first -> ServiceRequestContext.builder(request)
                                .eventLoop(EventLoopGroups.directEventLoop())
                                .build());
        try (MemoryReservation memory = node.reserve();
                var current = context.push()) {
            context.setAttr(RESERVATION, memory);
            AggregatedHttpResponse response = node.await(handlers.get(shapeOf(pattern))
                    .serve(withNewLog(context), request)
                    .aggregate());
            return switch (response.status().code()) {
                case 200 -> JSON.readTree(response.content().array());
                case 404 -> JSON.createArrayNode();
                default -> throw new AssertionError(url + ": " + response.status() + ' ' + response.contentUtf8());
            };
        } catch (Exception e) {
            throw new AssertionError(url, e);
        }
    }

    /** Returns a pattern without the names of its variables. */
    private static String shapeOf(String pattern) {
        return pattern.replaceAll("/:\\w+", "/:");
    }

    /** Handlers add callbacks to the request log, which would accumulate in a reused context. */
    private static ServiceRequestContext withNewLog(ServiceRequestContext context) {
        var log = RequestLog.builder(context);
        log.session(null, context.sessionProtocol(), null);
        return new ServiceRequestContextWrapper(context) {
            @Override
            public RequestLogAccess log() {
                return log;
            }
        };
    }
}
