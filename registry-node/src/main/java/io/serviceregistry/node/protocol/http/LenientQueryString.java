package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.server.ServiceRequestContext;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Lenient parsing of the query strings of Eureka and Consul clients, which may contain any text, such as metadata or script output.
 *
 * <p>Armeria rejects a query with a bare {@code %} or an encoded control character, and ends a value at a semicolon.
 * The whole query is therefore passed to it as the value of one parameter. The registry's own routes keep the strict rules.
 */
public final class LenientQueryString {
    private static final Pattern PATHS =
            Pattern.compile("/+(eureka|v2|_node|v1/+(agent|catalog|health|kv|session|event))/");
    private static final Pattern BARE_PERCENT = Pattern.compile("%(?!\\p{XDigit}{2})");
    private static final String WRAPPER_PARAMETER = "whole-query";

    private LenientQueryString() {}

    /** Returns the query string to pass to Armeria for a path. {@code query} is ASCII, and is empty or starts with a question mark. */
    static String escape(String path, String query) {
        if (query.isEmpty() || !PATHS.matcher(path).lookingAt()) {
            return query;
        }
        String encoded = BARE_PERCENT
                .matcher(query.substring(1))
                .replaceAll("%25")
                .replace(";", "%3B")
                .replace("#", "%23");
        return '?' + WRAPPER_PARAMETER + '=' + URLEncoder.encode(encoded, StandardCharsets.US_ASCII);
    }

    /** Returns the query parameters as the client sent them. */
    public static QueryParams parse(ServiceRequestContext ctx) {
        String whole = ctx.queryParam(WRAPPER_PARAMETER);
        return whole == null ? ctx.queryParams() : QueryParams.fromQueryString(whole);
    }
}
