package io.serviceregistry.node.eureka;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.http.GuestQuery;
import io.serviceregistry.node.http.HttpCallers;
import io.serviceregistry.node.http.RawPath;
import io.serviceregistry.node.service.Caller;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringTokenizer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A request to the Eureka API.
 *
 * @param names the path parameters, by their names in the route
 */
record Call(Caller caller, RequestHeaders headers, Map<String, String> names, QueryParams query) {
    /** The request timeout. The Netflix client waits eight seconds, and should get an error before that so that it tries another node. */
    private static final Duration BUDGET = Duration.ofSeconds(5);

    private static final Pattern GZIP = Pattern.compile("(?i)\\bgzip\\b(?!\\s*;\\s*q=0(\\.0*)?\\s*(,|$))");

    /** Parses a request. {@code places} are the segments of the route's path pattern. */
    static Call of(ServiceRequestContext ctx, List<String> places) {
        Caller caller = HttpCallers.ofGuest(ctx, null);
        StringTokenizer parts = new StringTokenizer(RawPath.of(ctx.path()), "/");
        Map<String, String> names = new HashMap<>();
        for (String place : places) {
            String part = parts.nextToken();
            if (place.startsWith(":")) {
                names.put(place.substring(1), RawPath.name(part));
            }
        }
        return new Call(
                new Caller(caller.address(), BUDGET, caller.credentials()),
                ctx.request().headers(),
                names,
                GuestQuery.of(ctx));
    }

    /** Returns a path parameter, or an empty string if the route has none of that name. */
    String name(String place) {
        return names.getOrDefault(place, "");
    }

    String id() {
        return names.containsKey("node") ? name("node") + '/' + name("id") : name("id");
    }

    boolean isOfPeer() {
        return Boolean.parseBoolean(headers.get(EurekaPeer.REPLICATION));
    }

    boolean takesGzip() {
        return headers.getAll(HttpHeaderNames.ACCEPT_ENCODING).stream().anyMatch(GZIP.asPredicate());
    }

    long dirtyMillis() {
        return Fields.millis("lastDirtyTimestamp", query.get("lastDirtyTimestamp", ""));
    }

    EurekaStatus value(String otherwise) {
        return EurekaStatus.read("value", query.get("value", otherwise));
    }

    Map<String, String> parameters() {
        return query.stream()
                .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue, (first, second) -> first));
    }
}
