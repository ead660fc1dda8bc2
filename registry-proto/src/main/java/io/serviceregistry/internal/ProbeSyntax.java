package io.serviceregistry.internal;

import java.net.URI;
import java.net.URISyntaxException;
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

    private ProbeSyntax() {}

    /** Returns true if the text is an absolute URL path with an optional query. */
    public static boolean isPathAndQuery(String text) {
        try {
            return text.startsWith("/") && !text.startsWith("//") && new URI(text).getRawFragment() == null;
        } catch (URISyntaxException e) {
            return false;
        }
    }
}
