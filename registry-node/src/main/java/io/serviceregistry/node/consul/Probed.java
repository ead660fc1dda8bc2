package io.serviceregistry.node.consul;

import io.serviceregistry.checks.HttpQuestion;
import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.core.model.Probe;
import io.serviceregistry.node.service.EndpointUri;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Consul HTTP, TCP or gRPC check, converted to a probe that the cluster runs.
 *
 * @param target {@code scheme://host:port}, which becomes an endpoint of the instance
 */
record Probed(String target, Probe probe) {
    private static final long CONSULS_TIMEOUT_MILLIS = 10_000;

    // Probe intervals and timeouts are clamped to these limits, because Spring Cloud Consul 5 would ignore a rejected
    // registration.
    private static final long MIN_INTERVAL_MILLIS = 1_000;
    private static final long MAX_INTERVAL_MILLIS = 86_400_000;
    private static final long MIN_TIMEOUT_MILLIS = 10;
    private static final long MAX_TIMEOUT_MILLIS = 60_000;

    private static final Pattern TARGET =
            Pattern.compile("(?i)(https?|tcp|grpcs?)://(?:([^/?#]*)@)?([^/?#@]+)([^?#]*)([^#]*)(?:#.*)?");
    private static final Pattern NOT_IN_A_PATH = Pattern.compile("[^\\w.~!$&'()*+,;=:@/%-]+|%(?!\\p{XDigit}{2})");
    private static final Pattern NOT_IN_A_QUERY =
            Pattern.compile("[^\\w.~!$&'()*+,;=:@/?\\[\\]%-]+|%(?!\\p{XDigit}{2})");

    /** Headers that are dropped from a check definition, because Consul's Go HTTP client sets them itself. */
    private static final Set<String> FRAMING = Set.of("connection", "content-length", "transfer-encoding", "trailer");

    private static final Pattern OWN_HOST = Pattern.compile("localhost|127\\.[0-9.]+|0\\.0\\.0\\.0|[0:]+:1?");

    /**
     * Parses an HTTP, TCP or gRPC check. {@code agent} is the caller's address, where a Consul agent would run; it replaces
     * {@code localhost} in the target.
     */
    static Probed read(String type, Fields check, String agent) {
        Probe.Kind kind = Probe.Kind.valueOf(type.toUpperCase(Locale.ROOT));
        String scheme = switch (kind) {
            case HTTP -> "";
            case TCP -> "tcp://";
            case GRPC -> check.flag("GRPCUseTLS") ? "grpcs://" : "grpc://";
        };
        Matcher url = TARGET.matcher(
                (scheme + check.text(type).strip()).replaceFirst("^(\\w+://):(?=[0-9]+([/?#]|$))", "$1localhost:"));
        String server = url.matches() ? url.group(1) + "://" + url.group(3) : "";
        if (!EndpointUri.isValid(server) || (kind != Probe.Kind.HTTP && url.group(2) != null)) {
            throw Refusal.invalid("Invalid check: " + kind + " must be " + (scheme.isEmpty() ? "a URL" : "host:port"));
        }
        EndpointUri at = EndpointUri.of(server);
        String host = OWN_HOST.matcher(at.host()).matches()
                        && !OWN_HOST.matcher(agent).matches()
                ? agent
                : at.host();
        String path = kind == Probe.Kind.HTTP
                ? pathAndQuery(url.group(4), url.group(5))
                : (url.group(4) + url.group(5)).replaceFirst("^/", "");
        return new Probed(
                at.scheme() + "://" + new Address(host, at.port()),
                probe(kind, path, headers(check, url.group(2)), check));
    }

    /**
     * Returns the percent-encoded path and query. As in URL serialization, a path that starts with two slashes gets the prefix {@code /.},
     * which is not sent.
     */
    private static String pathAndQuery(String path, String query) {
        String absolute = path.isEmpty() ? "/" : path.replaceFirst("^//", "/.//");
        return Registration.encoded(NOT_IN_A_PATH, absolute) + Registration.encoded(NOT_IN_A_QUERY, query);
    }

    /** Returns the probe's headers. Credentials in the URL become an {@code Authorization} header, whose value reads never reveal. */
    private static SortedMap<String, String> headers(Fields check, @Nullable String userInfo) {
        SortedMap<String, String> headers =
                check.map("Header", (name, values) -> String.join(", ", Fields.list(name, values, Fields::text)));
        headers.keySet().removeIf(name -> FRAMING.contains(name.toLowerCase(Locale.ROOT)));
        if (userInfo != null && headers.keySet().stream().noneMatch("Authorization"::equalsIgnoreCase)) {
            headers.put("Authorization", HttpQuestion.basicAuthorization(userInfo));
        }
        return headers;
    }

    private static Probe probe(Probe.Kind kind, String path, SortedMap<String, String> headers, Fields check) {
        if (check.millis("Interval") == 0) {
            throw Refusal.invalid("Invalid check: Interval must be > 0 for HTTP, TCP or gRPC checks");
        }
        int failures = Math.max(1, check.number("FailuresBeforeCritical", 1));
        if (check.has("FailuresBeforeWarning") && check.number("FailuresBeforeWarning", 0) != failures) {
            throw Refusal.invalid(
                    "Invalid check: a FailuresBeforeWarning other than FailuresBeforeCritical is not supported");
        }
        long interval = Math.max(MIN_INTERVAL_MILLIS, Math.min(MAX_INTERVAL_MILLIS, check.millis("Interval")));
        long timeout = check.millis("Timeout");
        return new Probe(
                kind,
                "",
                path,
                check.text("Method").toUpperCase(Locale.ROOT),
                headers,
                kind == Probe.Kind.HTTP && check.flag("DisableRedirects") ? HttpQuestion.SUCCESSFUL : List.of(),
                "",
                kind != Probe.Kind.TCP && check.flag("TLSSkipVerify"),
                interval,
                timeout == 0
                        ? CONSULS_TIMEOUT_MILLIS
                        : Math.max(MIN_TIMEOUT_MILLIS, Math.min(MAX_TIMEOUT_MILLIS, timeout)),
                Math.max(1, check.number("SuccessBeforePassing", 1)),
                failures);
    }
}
