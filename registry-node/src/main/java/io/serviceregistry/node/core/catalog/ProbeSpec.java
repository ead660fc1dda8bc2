package io.serviceregistry.node.core.catalog;

import io.serviceregistry.internal.AccessSyntax;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The definition of the TCP, HTTP or gRPC probe with which the cluster checks an instance's endpoint. Stored with defaults filled in.
 *
 * @param endpoint the name of the instance's endpoint, or empty for the first one. The schemes https and grpcs select TLS
 * @param path the HTTP path and query, or the gRPC service name
 * @param headers the request headers; their values may be secret, so readers get {@link #withoutSecrets}
 * @param statuses the HTTP status codes that pass; if empty, 2xx passes and 429 is a warning
 * @param successes the number of consecutive successes that make the check pass
 * @param failures the number of consecutive failures that make the check critical
 * @param confinedTo the only IP addresses to which the probe may connect, or empty for any. The node that admits a request sets them, and no
 *     API accepts or returns them
 */
public record ProbeSpec(
        Kind kind,
        String endpoint,
        String path,
        String method,
        SortedMap<String, String> headers,
        List<Integer> statuses,
        String bodyContains,
        boolean skipVerify,
        long intervalMillis,
        long timeoutMillis,
        int successes,
        int failures,
        List<String> confinedTo)
        implements Fingerprint.Part {
    /** The placeholder that readers get instead of a header value. */
    public static final String REDACTED = AccessSyntax.REDACTED;

    /** The protocol of a probe. */
    public enum Kind {
        TCP(1),
        HTTP(2),
        GRPC(3);

        private final int number;

        Kind(int number) {
            this.number = number;
        }

        /** Returns the probe kind's number in the log format. */
        public int number() {
            return number;
        }
    }

    public ProbeSpec {
        headers = MetadataMap.copyOf(headers);
        statuses = List.copyOf(statuses);
        confinedTo = List.copyOf(confinedTo);
    }

    /** Creates a probe that may connect to any address. */
    public ProbeSpec(
            Kind kind,
            String endpoint,
            String path,
            String method,
            SortedMap<String, String> headers,
            List<Integer> statuses,
            String bodyContains,
            boolean skipVerify,
            long intervalMillis,
            long timeoutMillis,
            int successes,
            int failures) {
        this(
                kind,
                endpoint,
                path,
                method,
                headers,
                statuses,
                bodyContains,
                skipVerify,
                intervalMillis,
                timeoutMillis,
                successes,
                failures,
                List.of());
    }

    /** Returns a probe of the instance's first endpoint, with all other fields unset. */
    public static ProbeSpec of(Kind kind) {
        return new ProbeSpec(kind, "", "", "", new TreeMap<>(), List.of(), "", false, 0, 0, 0, 0);
    }

    /** Returns the endpoint that this probe checks, or empty if it is not in the list. */
    public Optional<Endpoint> findTarget(List<Endpoint> endpoints) {
        return endpoints.stream()
                .filter(one -> endpoint.isEmpty() || one.name().equals(endpoint))
                .findFirst();
    }

    /** Returns a copy with all header values redacted. */
    public ProbeSpec withoutSecrets() {
        return withHeaderValues(REDACTED);
    }

    /** Returns a copy in which every header has the given value. */
    public ProbeSpec withHeaderValues(String replacement) {
        SortedMap<String, String> hidden = new TreeMap<>(headers);
        hidden.replaceAll((name, value) -> replacement);
        return new ProbeSpec(
                kind,
                endpoint,
                path,
                method,
                hidden,
                statuses,
                bodyContains,
                skipVerify,
                intervalMillis,
                timeoutMillis,
                successes,
                failures,
                confinedTo);
    }

    /** Returns a copy that may connect only to the given addresses, or to any if there are none. */
    public ProbeSpec withConfinement(List<String> addresses) {
        return addresses.equals(confinedTo)
                ? this
                : new ProbeSpec(
                        kind,
                        endpoint,
                        path,
                        method,
                        headers,
                        statuses,
                        bodyContains,
                        skipVerify,
                        intervalMillis,
                        timeoutMillis,
                        successes,
                        failures,
                        addresses);
    }

    /** Returns the probe as its registrant has defined it. */
    public ProbeSpec unconfined() {
        return withConfinement(List.of());
    }

    public int requiredLevel() {
        return confinedTo.isEmpty() ? FeatureLevel.PROBES : FeatureLevel.CONFINED_PROBES;
    }

    /** Returns a copy with the interval, timeout and thresholds of another probe. */
    public ProbeSpec withTimingOf(ProbeSpec other) {
        return new ProbeSpec(
                kind,
                endpoint,
                path,
                method,
                headers,
                statuses,
                bodyContains,
                skipVerify,
                other.intervalMillis,
                other.timeoutMillis,
                other.successes,
                other.failures,
                confinedTo);
    }

    /** Returns the total number of characters in the probe's strings. */
    public int textLength() {
        int textLength = endpoint.length() + path.length() + method.length() + bodyContains.length();
        for (Map.Entry<String, String> header : headers.entrySet()) {
            textLength += header.getKey().length() + header.getValue().length();
        }
        return textLength;
    }

    /**
     * Returns the longest time that a healthy instance needs to pass: one interval until the first probe, plus the required successes, each
     * as slow as the timeout allows.
     */
    long timeToPassMillis() {
        return intervalMillis + successes * (intervalMillis + timeoutMillis);
    }

    /** Returns the estimated heap of this probe, with the state of the node that runs it. */
    long heapBytes() {
        return 1_024
                + HeapSize.of(endpoint)
                + HeapSize.of(path)
                + HeapSize.of(method)
                + 2 * HeapSize.of(headers)
                + 20L * statuses.size()
                + HeapSize.of(bodyContains)
                + confinedTo.stream().mapToLong(HeapSize::of).sum();
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(kind.number()).add(endpoint).add(path).add(method).add(headers.size());
        headers.forEach((name, value) -> fingerprint.add(name).add(value));
        fingerprint.add(statuses.size());
        statuses.forEach(status -> fingerprint.add(status.longValue()));
        fingerprint
                .add(bodyContains)
                .add(skipVerify)
                .add(intervalMillis)
                .add(timeoutMillis)
                .add(successes)
                .add(failures);
        if (!confinedTo.isEmpty()) {
            // As in HealthCheck, no value that can follow a probe is negative.
            fingerprint.add(-1).add(confinedTo.size());
            confinedTo.forEach(fingerprint::add);
        }
    }

    /** Omits header values, because the result may be logged. */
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
                        intervalMillis,
                        timeoutMillis,
                        successes,
                        failures,
                        confinedTo);
    }
}
