package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.checks.HttpProbeSpec;
import io.serviceregistry.internal.ProbeSyntax;
import io.serviceregistry.internal.consul.ConsulCheckTiming;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.core.catalog.ProbeSpec;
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
public record ConsulProbeDefinition(String target, ProbeSpec probe) {
    private static final Pattern TARGET =
            Pattern.compile("(?i)(https?|tcp|grpcs?)://(?:([^/?#]*)@)?([^/?#@]+)([^?#]*)([^#]*)(?:#.*)?");
    private static final Pattern UNSAFE_IN_PATH = Pattern.compile("[^\\w.~!$&'()*+,;=:@/%-]+|%(?!\\p{XDigit}{2})");
    private static final Pattern UNSAFE_IN_QUERY =
            Pattern.compile("[^\\w.~!$&'()*+,;=:@/?\\[\\]%-]+|%(?!\\p{XDigit}{2})");

    /** Headers that are dropped from a check definition, because Consul's Go HTTP client sets them itself. */
    private static final Set<String> FRAMING_HEADERS =
            Set.of("connection", "content-length", "transfer-encoding", "trailer");

    private static final Pattern LOCAL_HOST = Pattern.compile("localhost|127\\.[0-9.]+|0\\.0\\.0\\.0|[0:]+:1?");

    /**
     * Parses an HTTP, TCP or gRPC check. {@code agent} is the caller's address, where a Consul agent would run; it replaces
     * {@code localhost} in the target.
     */
    public static ConsulProbeDefinition read(String type, ConsulJsonObject check, String agent) {
        ProbeSpec.Kind kind = ProbeSpec.Kind.valueOf(type.toUpperCase(Locale.ROOT));
        String scheme = switch (kind) {
            case HTTP -> "";
            case TCP -> "tcp://";
            case GRPC -> check.flag("GRPCUseTLS") ? "grpcs://" : "grpc://";
        };
        Matcher url = TARGET.matcher(
                (scheme + check.text(type).strip()).replaceFirst("^(\\w+://):(?=[0-9]+([/?#]|$))", "$1localhost:"));
        String server = url.matches() ? url.group(1) + "://" + url.group(3) : "";
        if (!ParsedEndpoint.isValid(server) || (kind != ProbeSpec.Kind.HTTP && url.group(2) != null)) {
            throw ConsulApiException.invalid("Invalid check: " + kind + " must be "
                    + (scheme.isEmpty() ? "a URL, such as http://10.0.0.7:8080/health" : "host:port"));
        }
        ParsedEndpoint uri = ParsedEndpoint.of(server);
        String host = LOCAL_HOST.matcher(uri.host()).matches()
                        && !LOCAL_HOST.matcher(agent).matches()
                ? agent
                : uri.host();
        String path = kind == ProbeSpec.Kind.HTTP
                ? pathAndQuery(url.group(4), url.group(5))
                : (url.group(4) + url.group(5)).replaceFirst("^/", "");
        return new ConsulProbeDefinition(
                uri.scheme() + "://" + new HostPort(host, uri.port()),
                probe(kind, path, headers(check, url.group(2)), check));
    }

    /**
     * Returns the percent-encoded path and query. As in URL serialization, a path that starts with two slashes gets the prefix {@code /.},
     * which is not sent.
     */
    private static String pathAndQuery(String path, String query) {
        String absolute = path.isEmpty() ? "/" : path.replaceFirst("^//", "/.//");
        return ConsulRegistration.percentEncode(UNSAFE_IN_PATH, absolute)
                + ConsulRegistration.percentEncode(UNSAFE_IN_QUERY, query);
    }

    /** Returns the probe's headers. Credentials in the URL become an {@code Authorization} header, whose value reads never reveal. */
    private static SortedMap<String, String> headers(ConsulJsonObject check, @Nullable String userInfo) {
        SortedMap<String, String> headers = check.map(
                "Header",
                (name, values) -> String.join(", ", ConsulJsonObject.list(name, values, ConsulJsonObject::text)));
        headers.keySet().removeIf(name -> FRAMING_HEADERS.contains(name.toLowerCase(Locale.ROOT)));
        if (userInfo != null && headers.keySet().stream().noneMatch("Authorization"::equalsIgnoreCase)) {
            headers.put("Authorization", HttpProbeSpec.basicAuthorization(userInfo));
        }
        return headers;
    }

    private static ProbeSpec probe(
            ProbeSpec.Kind kind, String path, SortedMap<String, String> headers, ConsulJsonObject check) {
        if (check.millis("Interval") == 0) {
            throw ConsulApiException.invalid("Invalid check: Interval must be > 0 for HTTP, TCP or gRPC checks");
        }
        ConsulCheckTiming timing = ConsulCheckTiming.read(check, false);
        int failures = Math.max(1, timing.failures());
        if (check.has("FailuresBeforeWarning") && check.number("FailuresBeforeWarning", 0) != failures) {
            throw ConsulApiException.invalid(
                    "Invalid check: a FailuresBeforeWarning other than FailuresBeforeCritical is not supported: omit it");
        }
        // The interval and the timeout are clamped, because Spring Cloud Consul 5 would ignore a rejected registration.
        long interval = Math.min(ProbeSyntax.MAX_INTERVAL_MILLIS, timing.intervalMillis());
        long timeout = Math.min(ProbeSyntax.MAX_TIMEOUT_MILLIS, timing.timeoutMillis());
        return new ProbeSpec(
                kind,
                "",
                path,
                check.text("Method").toUpperCase(Locale.ROOT),
                headers,
                kind == ProbeSpec.Kind.HTTP && check.flag("DisableRedirects") ? HttpProbeSpec.SUCCESSFUL : List.of(),
                "",
                kind != ProbeSpec.Kind.TCP && check.flag("TLSSkipVerify"),
                interval,
                Math.max(ProbeSyntax.MIN_TIMEOUT_MILLIS, timeout),
                Math.max(1, timing.successes()),
                failures);
    }
}
