package io.serviceregistry.node.http;

import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.server.ServiceRequestContext;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * The queries of Eureka's and Consul's clients, which carry any text: metadata, or what a script has printed as the note of a heartbeat.
 *
 * <p>The HTTP library refuses a query with a bare {@code %}, a part {@code ..} or an encoded control character, and ends a value at a
 * semicolon. So it gets the whole query as the value of one parameter. The registry's own routes keep its strict rules.
 */
public final class GuestQuery {
    private static final Pattern PATHS =
            Pattern.compile("/+(eureka|v2|_node|v1/+(agent|catalog|health|kv|session|event))/");
    private static final Pattern BARE_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");
    private static final String WHOLE = "whole-query";

    private GuestQuery() {}

    /** What the library is to see after a path; {@code query} is empty or begins with its question mark. */
    static String guarded(String path, String query) {
        if (query.isEmpty() || !PATHS.matcher(path).lookingAt()) {
            return query;
        }
        String encoded = BARE_PERCENT
                .matcher(query.substring(1))
                .replaceAll("%25")
                .replace(".", "%2E")
                .replace(";", "%3B")
                .replace("#", "%23");
        // Netty has made a character of each byte.
        return '?' + WHOLE + '=' + URLEncoder.encode(encoded, StandardCharsets.ISO_8859_1);
    }

    /** The parameters as the caller meant them. */
    public static QueryParams of(ServiceRequestContext ctx) {
        String whole = ctx.queryParam(WHOLE);
        return whole == null ? ctx.queryParams() : QueryParams.fromQueryString(whole);
    }
}
