package io.serviceregistry.checks;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One request in the redirect chain of an HTTP probe. Redirects follow the rules of Go's HTTP client, which Consul uses.
 *
 * @param redirects the number of redirects before this request
 */
record HttpRedirectHop(ProbeTarget target, HttpProbeSpec request, int redirects) {
    /** Maximum number of redirects per probe. Matches Go's HTTP client, which sends at most ten requests. */
    static final int MAX_REDIRECTS = 9;

    private static final List<String> CREDENTIALS = List.of("Authorization", "WWW-Authenticate", "Cookie", "Cookie2");

    /** RFC 3986, appendix B. {@link java.net.URI} rejects characters and host names that servers do send. */
    private static final Pattern REFERENCE =
            Pattern.compile("(?:([A-Za-z][A-Za-z0-9+.-]*):)?(?://([^/?#]*))?([^?#]*)(\\?[^#]*)?(?:#.*)?");

    private static final Pattern AUTHORITY =
            Pattern.compile("(?:(.*)@)?(?:([\\w.~-]{1,255})|\\[([0-9A-Fa-f:.]{2,45})])(?::([0-9]{0,5}))?");

    /** Returns the next hop, or empty if the location is not a valid HTTP or HTTPS URL. */
    Optional<HttpRedirectHop> follow(int status, String location) {
        Matcher url = REFERENCE.matcher(HttpProbeSpec.escaped(location.getBytes(ISO_8859_1)));
        if (location.isEmpty() || !url.matches()) {
            return Optional.empty();
        }
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(request.headers());
        boolean relative = url.group(1) == null && url.group(2) == null;
        Optional<ProbeTarget> next = relative ? Optional.of(target) : findTarget(url.group(1), url.group(2), headers);
        boolean keepsMethod = status >= 307 || request.method().equals("HEAD");
        return next.map(to -> {
            String method = keepsMethod ? request.method() : "GET";
            String path = resolve(relative ? request.path() : "/", url.group(3), url.group(4));
            String body = status >= 307 ? request.body() : "";
            var spec = new HttpProbeSpec(method, path, headers, request.statuses(), request.bodyContains(), body);
            return new HttpRedirectHop(to, spec, redirects + 1);
        });
    }

    /** Returns the target of a redirect and adapts the headers to it: credentials go only to the server they were configured for. */
    private Optional<ProbeTarget> findTarget(
            @Nullable String scheme, @Nullable String authority, Map<String, String> headers) {
        Matcher parts = AUTHORITY.matcher(Objects.requireNonNullElse(authority, ""));
        if ((scheme != null && !scheme.matches("(?i)https?")) || !parts.matches()) {
            return Optional.empty();
        }
        boolean tls = scheme == null ? target.tls() : scheme.equalsIgnoreCase("https");
        String given = Objects.requireNonNullElse(parts.group(4), "");
        int port = given.isEmpty() ? ProbeTarget.defaultPort(tls) : Integer.parseInt(given);
        if (port < 1 || port > 65_535) {
            return Optional.empty();
        }
        String host = Objects.requireNonNullElse(parts.group(2), parts.group(3)).toLowerCase(Locale.ROOT);
        headers.remove("Host");
        if (!host.equalsIgnoreCase(target.host()) || port != target.port() || tls != target.tls()) {
            CREDENTIALS.forEach(headers::remove);
        }
        if (parts.group(1) != null) {
            headers.putIfAbsent("Authorization", HttpProbeSpec.basicAuthorization(parts.group(1)));
        }
        String serverName = host.equalsIgnoreCase(target.host()) ? target.serverName() : "";
        return Optional.of(new ProbeTarget(host, port, tls, target.skipVerify(), serverName, target.filter()));
    }

    /** Resolves a relative path and query against a base path (RFC 3986, section 5.2). */
    private static String resolve(String base, String path, @Nullable String query) {
        String basePath = base.split("\\?", 2)[0];
        if (path.isEmpty()) {
            return query == null ? base : basePath + query;
        }
        String merged = path.startsWith("/") ? path : basePath.substring(0, basePath.lastIndexOf('/') + 1) + path;
        Deque<String> segments = new ArrayDeque<>();
        for (String segment : merged.substring(1).split("/", -1)) {
            if (segment.equals("..")) {
                segments.pollLast();
            } else if (!segment.equals(".")) {
                segments.add(segment);
            }
        }
        if (merged.endsWith("/.") || merged.endsWith("/..")) {
            segments.add("");
        }
        return '/' + String.join("/", segments) + Objects.requireNonNullElse(query, "");
    }
}
