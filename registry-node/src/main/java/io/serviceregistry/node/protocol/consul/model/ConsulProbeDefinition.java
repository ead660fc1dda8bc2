package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.checks.HttpProbeSpec;
import io.serviceregistry.internal.ProbeSyntax;
import io.serviceregistry.internal.consul.ConsulCheckTarget;
import io.serviceregistry.internal.consul.ConsulCheckTiming;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Consul HTTP, TCP or gRPC check, converted to a probe that the cluster runs.
 *
 * @param target {@code scheme://host:port} with any {@linkplain ProbeSyntax#withServerName server name}, which becomes an endpoint of the instance
 */
public record ConsulProbeDefinition(String target, ProbeSpec probe) {
    private static final Pattern UNSAFE_IN_PATH = Pattern.compile("[^\\w.~!$&'()*+,;=:@/%-]+|%(?!\\p{XDigit}{2})");
    private static final Pattern UNSAFE_IN_QUERY =
            Pattern.compile("[^\\w.~!$&'()*+,;=:@/?\\[\\]%-]+|%(?!\\p{XDigit}{2})");

    /** Headers that are dropped from a check definition, because Consul's Go HTTP client sets them itself. */
    private static final Set<String> FRAMING_HEADERS =
            Set.of("connection", "content-length", "transfer-encoding", "trailer");

    private static final Pattern LOCAL_HOST = Pattern.compile("(?i)localhost|127\\.[0-9.]+|0\\.0\\.0\\.0|[0:]+:1?");

    /**
     * Parses an HTTP, TCP or gRPC check. {@code agent} is the caller's address, where a Consul agent would run; it replaces
     * {@code localhost} in the target.
     */
    public static ConsulProbeDefinition read(String type, ConsulJsonObject check, String agent) {
        ProbeSpec.Kind kind = ProbeSpec.Kind.valueOf(type.toUpperCase(Locale.ROOT));
        boolean http = kind == ProbeSpec.Kind.HTTP;
        Supplier<ConsulApiException> invalid = () -> ConsulApiException.invalid("Invalid check: " + kind + " must be "
                + (http ? "a URL, such as http://10.0.0.7:8080/health" : "host:port"));
        ConsulCheckTarget given = (http
                        ? ConsulCheckTarget.findHttp(check)
                        : ConsulCheckTarget.findAddress(check, type))
                .orElseThrow(invalid);
        String host = given.host().isEmpty() ? "localhost" : given.host().toLowerCase(Locale.ROOT);
        if (LOCAL_HOST.matcher(host).matches() && !LOCAL_HOST.matcher(agent).matches()) {
            host = agent;
        }
        String server = scheme(kind, given.tls()) + "://" + new HostPort(host, given.port());
        if (!ParsedEndpoint.isValid(server) || !ParsedEndpoint.of(server).host().equalsIgnoreCase(host)) {
            throw invalid.get();
        }
        // Any caller can make a node send this request, so it must not be able to change anything.
        if (http && check.has("Body")) {
            throw ConsulApiException.invalid(
                    "Invalid check Body: the registry's nodes send no request body: remove it, or register through an agent");
        }
        return new ConsulProbeDefinition(
                ProbeSyntax.withServerName(server, given.tls() ? given.serverName() : ""), probe(kind, given, check));
    }

    private static String scheme(ProbeSpec.Kind kind, boolean tls) {
        return switch (kind) {
            case HTTP -> tls ? "https" : "http";
            case TCP -> tls ? ProbeSyntax.TCP_WITH_TLS : "tcp";
            case GRPC -> tls ? "grpcs" : "grpc";
        };
    }

    /**
     * Returns the percent-encoded path and query. As in URL serialization, a path that starts with two slashes gets the prefix {@code /.},
     * which is not sent.
     */
    private static String pathAndQuery(String given) {
        int start = given.contains("?") ? given.indexOf('?') : given.length();
        String path = given.substring(0, start);
        String query = given.substring(start);
        String absolute = path.isEmpty() ? "/" : path.replaceFirst("^//", "/.//");
        return ConsulRegistration.percentEncode(UNSAFE_IN_PATH, absolute)
                + ConsulRegistration.percentEncode(UNSAFE_IN_QUERY, query);
    }

    /** Returns the probe's headers. Credentials in the URL become an {@code Authorization} header, whose value reads never reveal. */
    private static SortedMap<String, String> headers(ConsulJsonObject check, @Nullable String userInfo) {
        SortedMap<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        headers.putAll(check.map(
                "Header",
                (name, values) -> String.join(", ", ConsulJsonObject.list(name, values, ConsulJsonObject::text))));
        headers.keySet().removeIf(name -> FRAMING_HEADERS.contains(name.toLowerCase(Locale.ROOT)));
        if (userInfo != null) {
            headers.putIfAbsent("Authorization", HttpProbeSpec.basicAuthorization(userInfo));
        }
        SortedMap<String, String> byExactName = new TreeMap<>();
        byExactName.putAll(headers);
        return byExactName;
    }

    private static ProbeSpec probe(ProbeSpec.Kind kind, ConsulCheckTarget target, ConsulJsonObject check) {
        if (check.millis("Interval") == 0) {
            throw ConsulApiException.invalid("Invalid check: Interval must be > 0 for HTTP, TCP or gRPC checks");
        }
        ConsulCheckTiming timing = ConsulCheckTiming.read(check, false);
        // The timing is clamped, because Spring Cloud Consul 5 would ignore a rejected registration.
        long interval = Math.min(ProbeSyntax.MAX_INTERVAL_MILLIS, timing.intervalMillis());
        long timeout = Math.min(ProbeSyntax.MAX_TIMEOUT_MILLIS, timing.timeoutMillis());
        boolean http = kind == ProbeSpec.Kind.HTTP;
        boolean tcp = kind == ProbeSpec.Kind.TCP;
        String path = switch (kind) {
            case HTTP -> pathAndQuery(target.path());
            case TCP -> "";
            case GRPC -> target.path();
        };
        return new ProbeSpec(
                kind,
                "",
                path,
                http ? check.text("Method").toUpperCase(Locale.ROOT) : "",
                tcp ? new TreeMap<>() : headers(check, target.userInfo()),
                http && check.flag("DisableRedirects") ? HttpProbeSpec.SUCCESSFUL : List.of(),
                "",
                target.skipVerify() && (!tcp || target.tls()),
                interval,
                Math.max(ProbeSyntax.MIN_TIMEOUT_MILLIS, timeout),
                threshold(timing.successes()),
                threshold(timing.failures()));
    }

    private static int threshold(int given) {
        return Math.max(1, Math.min(ProbeSyntax.MAX_THRESHOLD, given));
    }
}
