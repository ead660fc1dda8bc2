package io.serviceregistry.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.util.List;
import java.util.Set;

/** The rules for probes that the cluster runs. Nodes enforce them, and {@code registryctl} checks files against them. */
public final class ProbeSyntax {

    /** Maximum total size of all probes of an instance. Equals the metadata limit, and is enough for a long token. */
    public static final int MAX_BYTES = 8_192;

    public static final int MAX_PATH_BYTES = 1_024;
    public static final int MAX_HEADERS = 16;
    public static final int MAX_STATUSES = 32;
    public static final int MAX_BODY_TEXT_BYTES = 255;
    public static final int MAX_THRESHOLD = 100;
    public static final long MIN_INTERVAL_MILLIS = 1_000;
    public static final long MAX_INTERVAL_MILLIS = 86_400_000;
    public static final long MIN_TIMEOUT_MILLIS = 10;
    public static final long MAX_TIMEOUT_MILLIS = 60_000;

    /** The HTTP methods allowed in health checks. Other methods modify resources or open tunnels. */
    public static final List<String> METHODS = List.of("GET", "HEAD", "POST", "OPTIONS");

    /** Forbidden headers, which control message framing or the connection. */
    public static final Set<String> FRAMING_HEADERS = Set.of(
            "connection",
            "content-length",
            "expect",
            "http2-settings",
            "keep-alive",
            "proxy-connection",
            "te",
            "trailer",
            "transfer-encoding",
            "upgrade");

    /** The scheme of an endpoint for which a TCP probe also completes a TLS handshake. With any other scheme, it only connects. */
    public static final String TCP_WITH_TLS = "tcp+tls";

    private static final String SERVER_NAME_QUERY = "/?tls-server-name=";

    private ProbeSyntax() {}

    /** Returns the endpoint {@code scheme://host:port} with the name that its certificate must have, unless that name is empty. */
    public static String withServerName(String endpoint, String serverName) {
        return serverName.isEmpty() ? endpoint : endpoint + SERVER_NAME_QUERY + URLEncoder.encode(serverName, UTF_8);
    }

    /** Returns the name that {@link #withServerName} has added to a valid endpoint, or an empty string. */
    public static String serverName(String endpoint) {
        int query = endpoint.indexOf(SERVER_NAME_QUERY);
        return query < 0 ? "" : URLDecoder.decode(endpoint.substring(query + SERVER_NAME_QUERY.length()), UTF_8);
    }

    /** Reverses {@link #withServerName}. */
    public static String withoutServerName(String endpoint) {
        int query = endpoint.indexOf(SERVER_NAME_QUERY);
        return query < 0 ? endpoint : endpoint.substring(0, query);
    }

    /** Returns true if the text is an absolute URL path with an optional query. */
    public static boolean isPathAndQuery(String text) {
        try {
            return text.startsWith("/") && !text.startsWith("//") && new URI(text).getRawFragment() == null;
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
