package io.serviceregistry.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Describes how the cluster checks the health of an instance's endpoint over TCP, HTTP or gRPC. Components that are empty or zero take the
 * registry's default.
 *
 * <pre>{@code
 * spec.withChecks(List.of(Check.probed("ready", Probe.http("/ready").withInterval(Duration.ofSeconds(5)))));
 * }</pre>
 *
 * @param kind the protocol
 * @param endpoint the name of the endpoint to probe; the first endpoint by default. The schemes https and grpcs use TLS
 * @param path for HTTP, the URL-encoded path and query; for gRPC, the service name
 * @param method the HTTP method: GET (the default), HEAD, POST or OPTIONS
 * @param headers the HTTP or gRPC request headers. Reads return each value as {@code (hidden)}; a probe that is sent back unchanged keeps
 *     its values
 * @param statuses the HTTP status codes that pass; by default 2xx passes and 429 is a warning
 * @param bodyContains a text that the HTTP response body must contain
 * @param skipVerify true to accept any TLS certificate
 * @param interval the time between probes, at least 1 s; 10 s by default
 * @param timeout the timeout of one probe; 2 s by default, or less if a hung service would otherwise stay UP for longer than interval ×
 *     failures
 * @param successes the number of consecutive successes after which the check passes; 1 by default
 * @param failures the number of consecutive failures after which the check is critical; 3 by default
 */
public record Probe(
        Kind kind,
        String endpoint,
        String path,
        String method,
        Map<String, String> headers,
        List<Integer> statuses,
        String bodyContains,
        boolean skipVerify,
        Duration interval,
        Duration timeout,
        int successes,
        int failures) {
    /** The protocol of a health check probe. */
    public enum Kind {
        /** A probe that passes if the port accepts a TCP connection. */
        TCP,
        /** A probe that sends an HTTP request. It follows redirects unless it lists the status codes that pass. */
        HTTP,
        /** A probe that passes if the {@code grpc.health.v1} service responds with SERVING. */
        GRPC,
        /** A probe kind added in a newer registry version than this client library supports. */
        UNRECOGNIZED
    }

    public Probe {
        Objects.requireNonNull(kind, "kind");
        Objects.requireNonNull(endpoint, "endpoint");
        Objects.requireNonNull(path, "path");
        Objects.requireNonNull(method, "method");
        Objects.requireNonNull(bodyContains, "bodyContains");
        Objects.requireNonNull(interval, "interval");
        Objects.requireNonNull(timeout, "timeout");
        headers = Collections.unmodifiableMap(new TreeMap<>(headers));
        statuses = List.copyOf(statuses);
    }

    /** Returns a probe that opens a TCP connection. */
    public static Probe tcp() {
        return of(Kind.TCP, "");
    }

    /** Returns a probe that sends an HTTP request for the given path, such as {@code /health}. */
    public static Probe http(String path) {
        return of(Kind.HTTP, path);
    }

    /** Returns a probe that checks the health of a gRPC service, or of the whole server if {@code service} is empty. */
    public static Probe grpc(String service) {
        return of(Kind.GRPC, service);
    }

    private static Probe of(Kind kind, String path) {
        return new Probe(kind, "", path, "", Map.of(), List.of(), "", false, Duration.ZERO, Duration.ZERO, 0, 0);
    }

    /** Returns a copy of this probe that targets the endpoint with the given name. */
    public Probe withEndpoint(String endpoint) {
        return with(copy -> copy.endpoint = endpoint);
    }

    /** Returns a copy of this probe with the given HTTP method. */
    public Probe withMethod(String method) {
        return with(copy -> copy.method = method);
    }

    /** Returns a copy of this probe with the given request headers. */
    public Probe withHeaders(Map<String, String> headers) {
        return with(copy -> copy.headers = headers);
    }

    /** Returns a copy of this probe that passes only for the given HTTP status codes. */
    public Probe withStatuses(List<Integer> statuses) {
        return with(copy -> copy.statuses = statuses);
    }

    /** Returns a copy of this probe that passes only if the response body contains the given text. */
    public Probe withBodyContains(String bodyContains) {
        return with(copy -> copy.bodyContains = bodyContains);
    }

    /** Returns a copy of this probe that skips TLS certificate verification if {@code skipVerify} is true. */
    public Probe withSkipVerify(boolean skipVerify) {
        return with(copy -> copy.skipVerify = skipVerify);
    }

    /** Returns a copy of this probe that runs at the given interval. */
    public Probe withInterval(Duration interval) {
        return with(copy -> copy.interval = interval);
    }

    /** Returns a copy of this probe that fails if it takes longer than the given timeout. */
    public Probe withTimeout(Duration timeout) {
        return with(copy -> copy.timeout = timeout);
    }

    /** Returns a copy of this probe whose check passes after the given number of consecutive successes. */
    public Probe withSuccesses(int successes) {
        return with(copy -> copy.successes = successes);
    }

    /** Returns a copy of this probe whose check becomes critical after the given number of consecutive failures. */
    public Probe withFailures(int failures) {
        return with(copy -> copy.failures = failures);
    }

    /** Returns a description that omits header values, because they may be secrets. */
    @Override
    public String toString() {
        return "Probe"
                + List.of(
                        kind,
                        endpoint,
                        path,
                        method,
                        headers.keySet(),
                        statuses,
                        bodyContains,
                        skipVerify,
                        interval,
                        timeout,
                        successes,
                        failures);
    }

    private Probe with(Consumer<Copy> change) {
        Copy copy = new Copy();
        change.accept(copy);
        return new Probe(
                kind,
                copy.endpoint,
                path,
                copy.method,
                copy.headers,
                copy.statuses,
                copy.bodyContains,
                copy.skipVerify,
                copy.interval,
                copy.timeout,
                copy.successes,
                copy.failures);
    }

    private final class Copy {
        String endpoint = Probe.this.endpoint;
        String method = Probe.this.method;
        Map<String, String> headers = Probe.this.headers;
        List<Integer> statuses = Probe.this.statuses;
        String bodyContains = Probe.this.bodyContains;
        boolean skipVerify = Probe.this.skipVerify;
        Duration interval = Probe.this.interval;
        Duration timeout = Probe.this.timeout;
        int successes = Probe.this.successes;
        int failures = Probe.this.failures;
    }
}
