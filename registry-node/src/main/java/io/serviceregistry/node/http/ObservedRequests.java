package io.serviceregistry.node.http;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.logging.RequestLog;
import com.linecorp.armeria.common.logging.RequestLogProperty;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.Route;
import com.linecorp.armeria.server.RoutePathType;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.SimpleDecoratingHttpService;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.door.CallObserver;
import io.serviceregistry.node.door.CallObserver.Operation;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reports each completed HTTP request to the metrics observer. The operation label is the name that the route {@linkplain #named sets}, or
 * else the method and route. The outcome label is {@code OK} for a success, or else the status code.
 */
public final class ObservedRequests extends SimpleDecoratingHttpService {
    private static final String DOOR = "http";
    private static final String NO_ROUTE = "no route";
    private static final AttributeKey<String> NAME = AttributeKey.valueOf(ObservedRequests.class, "NAME");
    private static final AttributeKey<Boolean> OPEN_ENDED = AttributeKey.valueOf(ObservedRequests.class, "OPEN_ENDED");

    private record Place(Route route, HttpMethod method) {}

    private final CallObserver observer;
    private final Map<Place, String> names = new ConcurrentHashMap<>();

    ObservedRequests(HttpService service, CallObserver observer) {
        super(service);
        this.observer = observer;
    }

    /** Sets the operation label of a request whose route serves several operations. The label must come from a bounded set. */
    public static void named(ServiceRequestContext ctx, String operation) {
        ctx.setAttr(NAME, operation);
    }

    /** Marks a request that waits for events, such as a watch, so that its duration is not recorded as latency. */
    public static void openEnded(ServiceRequestContext ctx) {
        ctx.setAttr(OPEN_ENDED, true);
    }

    @Override
    public HttpResponse serve(ServiceRequestContext ctx, HttpRequest request) throws Exception {
        var unused = ctx.log().whenComplete().thenAccept(log -> ended(ctx, log));
        return unwrap().serve(ctx, request);
    }

    private void ended(ServiceRequestContext ctx, RequestLog log) {
        String name = ctx.attr(NAME);
        Operation operation = observer.operation(
                DOOR,
                name == null
                        ? names.computeIfAbsent(new Place(ctx.config().route(), ctx.method()), ObservedRequests::nameOf)
                        : name);
        if (ctx.attr(OPEN_ENDED) == null) {
            operation.answered(outcome(log), log.totalDurationNanos());
        } else {
            operation.closed(outcome(log));
        }
    }

    private static String nameOf(Place place) {
        String path = place.route().patternString().replaceAll("/:([a-zA-Z0-9_]+)", "/{$1}");
        return place.route().pathType() == RoutePathType.PREFIX ? NO_ROUTE : place.method() + " " + path;
    }

    private static String outcome(RequestLog log) {
        if (!log.isAvailable(RequestLogProperty.RESPONSE_HEADERS)) {
            return CallObserver.CANCELLED;
        }
        HttpStatus status = log.responseHeaders().status();
        return status.isError() ? status.codeAsText() : CallObserver.OK;
    }
}
