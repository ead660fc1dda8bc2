package io.serviceregistry.node.protocol.http;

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
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.metrics.CallMetricsRecorder.OperationRecorder;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reports each completed HTTP request to the metrics observer. The operation label is the name that the route {@linkplain #setOperation sets}, or
 * else the method and route. The outcome label is {@code OK} for a success, or else the status code.
 */
public final class RequestMetricsDecorator extends SimpleDecoratingHttpService {
    private static final String PROTOCOL = "http";
    private static final String NO_ROUTE = "no route";
    private static final AttributeKey<String> NAME = AttributeKey.valueOf(RequestMetricsDecorator.class, "NAME");
    private static final AttributeKey<Boolean> LONG_LIVED =
            AttributeKey.valueOf(RequestMetricsDecorator.class, "OPEN_ENDED");

    private record RouteKey(Route route, HttpMethod method) {
        String name() {
            String path = route.patternString().replaceAll("/:([a-zA-Z0-9_]+)", "/{$1}");
            return route.pathType() == RoutePathType.PREFIX ? NO_ROUTE : method + " " + path;
        }
    }

    private final CallMetricsRecorder observer;
    private final Map<RouteKey, String> names = new ConcurrentHashMap<>();

    RequestMetricsDecorator(HttpService service, CallMetricsRecorder observer) {
        super(service);
        this.observer = observer;
    }

    /** Sets the operation label of a request whose route serves several operations. The label must come from a bounded set. */
    public static void setOperation(ServiceRequestContext ctx, String operation) {
        ctx.setAttr(NAME, operation);
    }

    /** Marks a request that waits for events, such as a watch, so that its duration is not recorded as latency. */
    public static void markLongLived(ServiceRequestContext ctx) {
        ctx.setAttr(LONG_LIVED, true);
    }

    @Override
    public HttpResponse serve(ServiceRequestContext ctx, HttpRequest request) throws Exception {
        var unused = ctx.log().whenComplete().thenAccept(log -> onComplete(ctx, log));
        return unwrap().serve(ctx, request);
    }

    private void onComplete(ServiceRequestContext ctx, RequestLog log) {
        String name = ctx.attr(NAME);
        if (name == null) {
            name = names.computeIfAbsent(new RouteKey(ctx.config().route(), ctx.method()), RouteKey::name);
        }
        OperationRecorder operation = observer.operation(PROTOCOL, name);
        ApiCaller caller = HttpCallerResolver.ofCompleted(ctx);
        if (ctx.attr(LONG_LIVED) == null) {
            String traceparent = ctx.request().headers().get(CallMetricsRecorder.TRACEPARENT);
            operation.onResponse(caller, outcome(log), log.totalDurationNanos(), traceparent);
        } else {
            operation.onStreamClosed(caller, outcome(log));
        }
    }

    private static String outcome(RequestLog log) {
        if (!log.isAvailable(RequestLogProperty.RESPONSE_HEADERS)) {
            return CallMetricsRecorder.CANCELLED;
        }
        HttpStatus status = log.responseHeaders().status();
        return status.isError() ? status.codeAsText() : CallMetricsRecorder.OK;
    }
}
