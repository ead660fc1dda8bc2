package io.serviceregistry.internal.consul;

import io.serviceregistry.checks.HttpProbeSpec;
import io.serviceregistry.internal.ProbeSyntax;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A Consul HTTP, TCP or gRPC check, converted to a probe that the cluster runs.
 *
 * @param type one of {@link #TYPES}
 * @param host the host to connect to, in lower case
 * @param target {@code scheme://host:port} with any {@linkplain ProbeSyntax#withServerName server name}, which becomes an endpoint of the instance
 * @param redirected true if the check names {@code localhost}, and the probe another host
 */
public record ConsulProbe(
        String type,
        String host,
        String target,
        boolean redirected,
        String path,
        String method,
        SortedMap<String, String> headers,
        List<Integer> statuses,
        boolean skipVerify,
        long intervalMillis,
        long timeoutMillis,
        int successes,
        int failures) {
    /** The types of probe, each of which is also the name of the field with the target. */
    public static final List<String> TYPES = List.of("http", "tcp", "grpc");

    private static final Pattern UNSAFE_IN_PATH = Pattern.compile("[^\\w.~!$&'()*+,;=:@/%-]+|%(?!\\p{XDigit}{2})");
    private static final Pattern UNSAFE_IN_QUERY =
            Pattern.compile("[^\\w.~!$&'()*+,;=:@/?\\[\\]%-]+|%(?!\\p{XDigit}{2})");

    /** Headers that are dropped from a check definition, because Consul's Go HTTP client sets them itself. */
    private static final Set<String> FRAMING_HEADERS =
            Set.of("connection", "content-length", "transfer-encoding", "trailer");

    private static final Pattern LOCAL_HOST = Pattern.compile("(?i)localhost|127\\.[0-9.]+|0\\.0\\.0\\.0|[0:]+:1?");

    /** Parses a check. {@code agent} is the address at which a Consul agent would run it, and replaces {@code localhost} in the target. */
    public static ConsulProbe read(String type, ConsulObject check, String agent) {
        boolean http = type.equals("http");
        boolean tcp = type.equals("tcp");
        ConsulCheckTarget given = (http
                        ? ConsulCheckTarget.findHttp(check)
                        : ConsulCheckTarget.findAddress(check, type))
                .orElseThrow(() -> invalidTarget(type, check));
        // Any caller can make a node send this request, so it must not be able to change anything.
        if (http && check.has("Body")) {
            throw check.error(
                    "Invalid check Body: the registry's nodes send no request body: remove it, or register through an agent");
        }
        if (check.millis("Interval") == 0) {
            throw check.error("Invalid check: Interval must be > 0 for HTTP, TCP or gRPC checks");
        }
        String named = given.host().isEmpty() ? "localhost" : given.host().toLowerCase(Locale.ROOT);
        boolean redirected = LOCAL_HOST.matcher(named).matches()
                && !LOCAL_HOST.matcher(agent).matches();
        String host = redirected ? agent : named;
        String withTls = tcp ? ProbeSyntax.TCP_WITH_TLS : type + 's';
        String server = ConsulServiceAddress.uri(given.tls() ? withTls : type, host, given.port());
        String service = tcp ? "" : given.path();
        // The timing is clamped, because Spring Cloud Consul 5 would ignore a rejected registration.
        ConsulCheckTiming timing = ConsulCheckTiming.read(check, false);
        return new ConsulProbe(
                type,
                host,
                ProbeSyntax.withServerName(server, given.tls() ? given.serverName() : ""),
                redirected,
                http ? pathAndQuery(given.path()) : service,
                http ? check.text("Method").toUpperCase(Locale.ROOT) : "",
                tcp ? new TreeMap<>() : headers(check, given.userInfo()),
                http && check.flag("DisableRedirects") ? HttpProbeSpec.SUCCESSFUL : List.of(),
                given.skipVerify() && (!tcp || given.tls()),
                Math.min(ProbeSyntax.MAX_INTERVAL_MILLIS, timing.intervalMillis()),
                Math.max(
                        ProbeSyntax.MIN_TIMEOUT_MILLIS,
                        Math.min(ProbeSyntax.MAX_TIMEOUT_MILLIS, timing.timeoutMillis())),
                threshold(timing.successes()),
                threshold(timing.failures()));
    }

    public static RuntimeException invalidTarget(String type, ConsulObject check) {
        return check.error("Invalid check: " + type.toUpperCase(Locale.ROOT) + " must be "
                + (type.equals("http") ? "a URL, such as http://10.0.0.7:8080/health" : "host:port"));
    }

    /** Returns a description that omits the headers and the query. */
    @Override
    public String toString() {
        return target;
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
        return ConsulMapping.percentEncode(UNSAFE_IN_PATH, absolute)
                + ConsulMapping.percentEncode(UNSAFE_IN_QUERY, query);
    }

    /** Returns the probe's headers. Credentials in the URL become an {@code Authorization} header, whose value reads never reveal. */
    private static SortedMap<String, String> headers(ConsulObject check, @Nullable String userInfo) {
        SortedMap<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        check.textLists("Header").forEach((name, values) -> headers.put(name, String.join(", ", values)));
        headers.keySet().removeIf(name -> FRAMING_HEADERS.contains(name.toLowerCase(Locale.ROOT)));
        if (userInfo != null) {
            headers.putIfAbsent("Authorization", HttpProbeSpec.basicAuthorization(userInfo));
        }
        SortedMap<String, String> byExactName = new TreeMap<>();
        byExactName.putAll(headers);
        return byExactName;
    }

    private static int threshold(int given) {
        return Math.max(1, Math.min(ProbeSyntax.MAX_THRESHOLD, given));
    }
}
