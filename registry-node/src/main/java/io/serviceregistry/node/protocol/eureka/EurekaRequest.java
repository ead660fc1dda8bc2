package io.serviceregistry.node.protocol.eureka;

import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.protocol.eureka.model.EurekaJsonObject;
import io.serviceregistry.node.protocol.eureka.model.EurekaStatus;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.LenientQueryString;
import io.serviceregistry.node.protocol.http.RawRequestPath;
import io.serviceregistry.node.protocol.http.ResponseCompression;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringTokenizer;
import java.util.stream.Collectors;

/** A request to the Eureka API. The path parameters are keyed by their names in the route. */
record EurekaRequest(ApiCaller caller, RequestHeaders headers, Map<String, String> pathParameters, QueryParams query) {
    /** The request timeout. The Netflix client waits eight seconds, and should get an error before that so that it tries another node. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** Parses a request. {@code segments} are the segments of the route's path pattern. */
    static EurekaRequest of(ServiceRequestContext ctx, List<String> segments) {
        ApiCaller caller = HttpCallerResolver.ofCompatibilityApi(ctx, ConsumerProtocol.EUREKA, null);
        StringTokenizer parts = new StringTokenizer(RawRequestPath.unescape(ctx.path()), "/");
        Map<String, String> pathParameters = new HashMap<>();
        for (String segment : segments) {
            String part = parts.nextToken();
            if (segment.startsWith(":")) {
                pathParameters.put(segment.substring(1), RawRequestPath.decodeSegment(part));
            }
        }
        return new EurekaRequest(
                caller.withTimeout(TIMEOUT), ctx.request().headers(), pathParameters, LenientQueryString.parse(ctx));
    }

    /** Returns a path parameter, or an empty string if the route has none of that name. */
    String pathParameter(String segment) {
        return pathParameters.getOrDefault(segment, "");
    }

    String id() {
        return pathParameters.containsKey("node")
                ? pathParameter("node") + '/' + pathParameter("id")
                : pathParameter("id");
    }

    boolean isFromPeer() {
        return Boolean.parseBoolean(headers.get(EurekaRoutes.REPLICATION_HEADER));
    }

    boolean acceptsGzip() {
        return ResponseCompression.acceptsGzip(headers);
    }

    long dirtyMillis() {
        return EurekaJsonObject.millis("lastDirtyTimestamp", query.get("lastDirtyTimestamp", ""));
    }

    EurekaStatus statusValue(String defaultValue) {
        return EurekaStatus.read("value", query.get("value", defaultValue));
    }

    Map<String, String> parameters() {
        return query.stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (first, second) -> first));
    }
}
