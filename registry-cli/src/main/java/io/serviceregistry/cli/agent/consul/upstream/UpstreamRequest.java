package io.serviceregistry.cli.agent.consul.upstream;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.serviceregistry.internal.GoDurationSyntax;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A request to the Consul API of the registry.
 *
 * @param target the encoded path and query
 * @param headers the headers to pass on, without credentials
 * @param attemptTimeout how long one node may take to start its response, in addition to the wait of a blocking query
 * @param timeout the same limit for all attempts together
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record UpstreamRequest(
        HttpMethod method,
        String target,
        HttpHeaders headers,
        byte[] body,
        ConsulCredential credential,
        Duration attemptTimeout,
        Duration timeout) {
    public static final String HEARTBEAT = "/v1/agent/heartbeat";
    public static final Duration MIN_HEARTBEAT_ATTEMPT = Duration.ofSeconds(1);

    // Consul's default and maximum wait of a blocking query.
    private static final long DEFAULT_WAIT_MILLIS = 300_000;
    private static final long MAX_WAIT_MILLIS = 600_000;

    /**
     * The writes that have the same result if they are applied twice. A write of a key is not among them even if it is unconditional,
     * because the first attempt could arrive after a later write.
     */
    private static final Pattern IDEMPOTENT_WRITE = Pattern.compile("/v1/(agent/|catalog/|session/(renew|destroy)/).*");

    private static final Pattern BLOCKING = Pattern.compile("[?&](index=0*[1-9]|hash=[^&])");
    private static final Pattern WAIT = Pattern.compile("(?<=[?&])wait=([^&]*)");

    /** Returns a request of the agent itself. The path is below {@code /v1/}. */
    public static UpstreamRequest of(
            HttpMethod method, String path, String json, ConsulCredential credential, Duration attemptTimeout) {
        return new UpstreamRequest(
                method,
                "/v1/" + path,
                EmptyHttpHeaders.INSTANCE,
                json.getBytes(UTF_8),
                credential,
                attemptTimeout,
                attemptTimeout.multipliedBy(2));
    }

    /** Encodes a name for use in a path or a query. */
    public static String encode(String name) {
        return URLEncoder.encode(name, UTF_8).replace("+", "%20");
    }

    public UpstreamRequest with(String otherTarget, HttpHeaders otherHeaders) {
        return new UpstreamRequest(method, otherTarget, otherHeaders, body, credential, attemptTimeout, timeout);
    }

    /** Returns this request in a namespace, or unchanged if that is empty. Uses the parameter, because old nodes ignore the header. */
    public UpstreamRequest in(String namespace) {
        return namespace.isEmpty()
                ? this
                : with(target + (target.contains("?") ? "&ns=" : "?ns=") + encode(namespace), headers);
    }

    public boolean isBlockingQuery() {
        return waitMillis() > 0;
    }

    boolean isHeartbeat() {
        return target.startsWith(HEARTBEAT);
    }

    /**
     * Returns the timeout of the next attempt. Those of a heartbeat get shorter as its time runs out, because a load balancer may choose the
     * failed node until shortly before the lease expires.
     */
    long attemptMillis(long leftMillis) {
        long full = attemptTimeout.toMillis();
        return isHeartbeat() ? Math.min(full, Math.max(MIN_HEARTBEAT_ATTEMPT.toMillis(), leftMillis / 3)) : full;
    }

    /** Returns true if the request may be sent again although an earlier attempt may have been applied. */
    boolean isRepeatable() {
        return isRead() || IDEMPOTENT_WRITE.matcher(target).matches();
    }

    /** Returns true if the status reports a failure of the node. The agent's health endpoints use 503 for a critical service. */
    boolean isFailure(int status) {
        return status >= 500 && !(status == 503 && target.startsWith("/v1/agent/health/"));
    }

    /** Returns the wait time of a blocking query, or 0 for any other request. */
    long waitMillis() {
        if (!isRead() || !BLOCKING.matcher(target).find()) {
            return 0;
        }
        Matcher wait = WAIT.matcher(target);
        long millis = wait.find() ? GoDurationSyntax.parseMillis(wait.group(1)).orElse(0) : 0;
        return millis == 0 ? DEFAULT_WAIT_MILLIS : Math.min(millis, MAX_WAIT_MILLIS);
    }

    /** Returns the target of a blocking query with another wait time. */
    String targetWithWait(long millis) {
        Matcher wait = WAIT.matcher(target);
        String parameter = "wait=" + millis + "ms";
        return wait.find() ? wait.replaceFirst(parameter) : target + '&' + parameter;
    }

    private boolean isRead() {
        return method.equals(HttpMethod.GET) || method.equals(HttpMethod.HEAD);
    }

    /** Returns a description that omits the query, which may contain a token. */
    @Override
    public String toString() {
        return method + " " + target.split("\\?", 2)[0];
    }
}
