package io.serviceregistry.node.core.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How the cluster checks an endpoint of an instance. In the state its defaults are filled in.
 *
 * @param endpoint the name of one of the instance's endpoints; empty means the first. The schemes https and grpcs mean TLS
 * @param path with the query; for gRPC the service
 * @param headers their values may be secrets: readers get {@link #withoutSecrets}
 * @param statuses those that pass; none means that 2xx passes and 429 warns
 * @param successes the good runs in a row that make the check pass
 * @param failures the bad runs in a row that make it critical
 */
public record Probe(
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
        int failures)
        implements Fingerprint.Part {
    /** What readers get for the value of a header. Apply knows the word, so it belongs to the feature level. */
    public static final String HIDDEN = "(hidden)";

    /** What a probe speaks. */
    public enum Kind {
        TCP(1),
        HTTP(2),
        GRPC(3);

        private final int number;

        Kind(int number) {
            this.number = number;
        }

        /** The number in the log. */
        public int number() {
            return number;
        }
    }

    public Probe {
        headers = Metadata.copyOf(headers);
        statuses = List.copyOf(statuses);
    }

    /** One of the first endpoint, which leaves everything to the defaults. */
    public static Probe of(Kind kind) {
        return new Probe(kind, "", "", "", new TreeMap<>(), List.of(), "", false, 0, 0, 0, 0);
    }

    /** The endpoint that it checks, among those of its instance. */
    public Optional<Endpoint> findTarget(List<Endpoint> endpoints) {
        return endpoints.stream()
                .filter(one -> endpoint.isEmpty() || one.name().equals(endpoint))
                .findFirst();
    }

    /** As readers see it. */
    public Probe withoutSecrets() {
        SortedMap<String, String> hidden = new TreeMap<>(headers);
        hidden.replaceAll((name, value) -> HIDDEN);
        return new Probe(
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
                failures);
    }

    /** The characters of its texts. */
    public int characters() {
        int characters = endpoint.length() + path.length() + method.length() + bodyContains.length();
        for (Map.Entry<String, String> header : headers.entrySet()) {
            characters += header.getKey().length() + header.getValue().length();
        }
        return characters;
    }

    /** By then a healthy instance has passed: its good runs, however slow, and an interval until the first. */
    long timeToPassMillis() {
        return intervalMillis + successes * (intervalMillis + timeoutMillis);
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
    }

    /** Without the values of headers, as it may come into a log line. */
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
                        failures);
    }
}
