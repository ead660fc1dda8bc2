package io.serviceregistry.client;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * How the cluster checks an endpoint of an instance. What is empty or zero gets the registry's default.
 *
 * <pre>{@code
 * spec.withChecks(List.of(Check.probed("ready", Probe.http("/ready").withInterval(Duration.ofSeconds(5)))));
 * }</pre>
 *
 * @param kind what it speaks
 * @param endpoint the name of one of the instance's endpoints; by default the first. The schemes https and grpcs mean TLS
 * @param path HTTP: path and query, encoded as in a URL; gRPC: the service
 * @param method HTTP: GET, the default; HEAD, POST or OPTIONS
 * @param headers HTTP and gRPC. Readers get {@code (hidden)} for each value; a probe that is sent back as it was read keeps its values
 * @param statuses HTTP: those that pass; by default 2xx passes and 429 warns
 * @param bodyContains HTTP: a text that the body must contain
 * @param skipVerify true accepts any certificate
 * @param interval the time between two runs, at least 1 s; by default 10 s
 * @param timeout the longest run; by default 2 s, or less where a frozen service would stay UP beyond interval × failures
 * @param successes the good runs in a row that make the check pass; by default 1
 * @param failures the bad runs in a row that make it critical; by default 3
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
    /** What a probe speaks. */
    public enum Kind {
        /** Passes when the port accepts a connection. */
        TCP,
        /** Sends a request. Follows redirects unless the probe lists statuses. */
        HTTP,
        /** Passes when grpc.health.v1 answers SERVING. */
        GRPC,
        /** One that is newer than this library. */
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

    /** Connects. */
    public static Probe tcp() {
        return of(Kind.TCP, "");
    }

    /** Asks for a path, such as {@code /health}. */
    public static Probe http(String path) {
        return of(Kind.HTTP, path);
    }

    /** Asks for the health of a gRPC service; empty means the server. */
    public static Probe grpc(String service) {
        return of(Kind.GRPC, service);
    }

    private static Probe of(Kind kind, String path) {
        return new Probe(kind, "", path, "", Map.of(), List.of(), "", false, Duration.ZERO, Duration.ZERO, 0, 0);
    }

    /** At the endpoint of this name. */
    public Probe withEndpoint(String endpoint) {
        return new Probe(
                kind,
                endpoint,
                path,
                method,
                headers,
                statuses,
                bodyContains,
                skipVerify,
                interval,
                timeout,
                successes,
                failures);
    }

    /** With this method. */
    public Probe withMethod(String method) {
        return new Probe(
                kind,
                endpoint,
                path,
                method,
                headers,
                statuses,
                bodyContains,
                skipVerify,
                interval,
                timeout,
                successes,
                failures);
    }

    /** With these headers. */
    public Probe withHeaders(Map<String, String> headers) {
        return new Probe(
                kind,
                endpoint,
                path,
                method,
                headers,
                statuses,
                bodyContains,
                skipVerify,
                interval,
                timeout,
                successes,
                failures);
    }

    /** Passing with these statuses alone. */
    public Probe withStatuses(List<Integer> statuses) {
        return new Probe(
                kind,
                endpoint,
                path,
                method,
                headers,
                statuses,
                bodyContains,
                skipVerify,
                interval,
                timeout,
                successes,
                failures);
    }

    /** Passing only with this text in the body. */
    public Probe withBodyContains(String bodyContains) {
        return new Probe(
                kind,
                endpoint,
                path,
                method,
                headers,
                statuses,
                bodyContains,
                skipVerify,
                interval,
                timeout,
                successes,
                failures);
    }

    /** Accepting any certificate, or not. */
    public Probe withSkipVerify(boolean skipVerify) {
        return new Probe(
                kind,
                endpoint,
                path,
                method,
                headers,
                statuses,
                bodyContains,
                skipVerify,
                interval,
                timeout,
                successes,
                failures);
    }

    /** So often. */
    public Probe withInterval(Duration interval) {
        return new Probe(
                kind,
                endpoint,
                path,
                method,
                headers,
                statuses,
                bodyContains,
                skipVerify,
                interval,
                timeout,
                successes,
                failures);
    }

    /** Failing after so long. */
    public Probe withTimeout(Duration timeout) {
        return new Probe(
                kind,
                endpoint,
                path,
                method,
                headers,
                statuses,
                bodyContains,
                skipVerify,
                interval,
                timeout,
                successes,
                failures);
    }

    /** Passing after so many good runs. */
    public Probe withSuccesses(int successes) {
        return new Probe(
                kind,
                endpoint,
                path,
                method,
                headers,
                statuses,
                bodyContains,
                skipVerify,
                interval,
                timeout,
                successes,
                failures);
    }

    /** Critical after so many bad runs. */
    public Probe withFailures(int failures) {
        return new Probe(
                kind,
                endpoint,
                path,
                method,
                headers,
                statuses,
                bodyContains,
                skipVerify,
                interval,
                timeout,
                successes,
                failures);
    }

    /** Without the values of headers, which may be secrets. */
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
}
