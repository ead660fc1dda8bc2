package io.serviceregistry.bench.robustness.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.load.HttpClientConnection.Response;
import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.Unchecked;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * Concurrent read-modify-write calls through the Consul, Eureka and REST APIs. Each round registers a new instance, lets two writers
 * store a marker each on it at the same time, and reads it back linearizably: every acknowledged marker must be there. The history
 * checker also replays these writes from the log, and compares the result with the responses and watches that it recorded.
 */
public final class ConcurrentHttpWriters implements Runnable {
    public static final String SETTINGS = "consul: {enabled: true}\neureka: {enabled: true}\n";

    private static final Duration PAUSE = Duration.ofMillis(100);
    private static final List<String> MARKERS = List.of("first-marker", "second-marker");
    private static final ObjectMapper JSON = new ObjectMapper();

    private enum Api {
        CONSUL,
        EUREKA,
        REST
    }

    private interface Writer {
        CompletableFuture<Optional<Response>> store(String marker);
    }

    private final RandomNodeHttpClient http;
    private final Map<Api, Integer> verified = new ConcurrentHashMap<>();
    private final List<GuaranteeViolation> violations = new CopyOnWriteArrayList<>();
    private volatile boolean stopping;

    public ConcurrentHttpWriters(RandomNodeHttpClient http) {
        this.http = http;
    }

    /** Stops the writers after the current round. */
    public void stop() {
        stopping = true;
    }

    /** Adds the violations, and the number of verified writes of each API, to a report. An API without any counts as skipped. */
    public void addTo(RobustnessReport report) {
        report.addAll(violations);
        for (Api api : Api.values()) {
            report.count("concurrent " + api + " writes verified", verified.getOrDefault(api, 0));
            if (!verified.containsKey(api)) {
                report.skip("concurrent " + api + " writes: none was acknowledged and read back");
            }
        }
    }

    @Override
    public void run() {
        for (int round = 0; !stopping; round++) {
            for (Api api : Api.values()) {
                String service = api.name().toLowerCase(Locale.ROOT) + '-' + round;
                register(api, service).ifPresent(writer -> race(api, service, writer));
                Polling.sleep(PAUSE);
            }
        }
        http.close();
    }

    /** Registers an instance and returns a writer for it; empty if the registration was not acknowledged. */
    private Optional<Writer> register(Api api, String service) {
        return switch (api) {
            case CONSUL -> consul(service);
            case EUREKA -> eureka(service);
            case REST -> rest(service);
        };
    }

    /** Registers an instance through the Consul API. Each writer adds a health check to it. */
    private Optional<Writer> consul(String service) {
        String registration = """
                {"Node": "bench", "Address": "127.0.0.1", "Service": {"Service": "%s", "Port": 1}}""";
        String check = """
                {"Node": "bench", "Check": {"ServiceID": "%1$s", "CheckID": "%1$s-%2$s", "Output": "%2$s", "Status": "passing"}}""";
        return http.send("PUT", "/v1/catalog/register", registration.formatted(service))
                .join()
                .map(registered ->
                        marker -> http.send("PUT", "/v1/catalog/register", check.formatted(service, marker)));
    }

    /** Registers an instance through the Eureka API. One writer changes the zone, which registers it again, and the other adds metadata. */
    private Optional<Writer> eureka(String service) {
        String registration = """
                {"instance": {"instanceId": "i", "app": "%s", "hostName": "127.0.0.1", "ipAddr": "127.0.0.1",
                  "dataCenterInfo": {"name": "MyOwn"}, "leaseInfo": {"durationInSecs": 3600}}}""";
        String app = "/eureka/apps/" + service;
        return http.send("POST", app, registration.formatted(service))
                .join()
                .map(registered -> marker -> http.send(
                        "PUT",
                        app + "/i/metadata?" + (marker.equals(MARKERS.get(0)) ? "zone=" : "note=") + marker,
                        ""));
    }

    /**
     * Registers an instance through the REST API. Both writers replace its metadata with the same If-Match ETag, so at most one may
     * succeed.
     */
    private Optional<Writer> rest(String service) {
        String registration = """
                {"instance": {"key": {"instance_id": "i"}, "lease": {"no_ttl": true}}}""";
        String update = """
                {"metadata": {"entries": {"note": "%s"}}}""";
        String instance = instances(service) + "/i";
        return http.send("POST", instances(service), registration)
                .join()
                .flatMap(registered -> http.send("GET", instance, "").join())
                .flatMap(response -> Optional.ofNullable(response.headers().get("ETag")))
                .map(tag -> marker -> http.send("PATCH", instance, update.formatted(marker), Map.of("If-Match", tag)));
    }

    private void race(Api api, String service, Writer writer) {
        var writes = MARKERS.stream().map(writer::store).toList();
        List<String> acknowledged = MARKERS.stream()
                .filter(marker -> writes.get(MARKERS.indexOf(marker)).join().isPresent())
                .toList();
        Stream.generate(() -> read(instances(service) + "?filter=all"))
                .takeWhile(response -> !stopping)
                .flatMap(Optional::stream)
                .findFirst()
                .ifPresent(response -> verify(api, service, acknowledged, response.path("instances")));
    }

    private void verify(Api api, String service, List<String> acknowledged, JsonNode instances) {
        for (String marker : acknowledged) {
            verified.merge(api, 1, Integer::sum);
            if (!instances.toString().contains(marker)) {
                violations.add(new GuaranteeViolation(
                        "AckedMeansDurable",
                        "the %s write of %s to %s was acknowledged, but a later read returned %s"
                                .formatted(api, marker, service, instances)));
            }
        }
        for (String id : instances.findValuesAsText("instance_id")) {
            http.send("DELETE", instances(service) + '/' + URLEncoder.encode(id, StandardCharsets.UTF_8), "")
                    .join();
        }
    }

    /** Returns the body of a successful GET. After a failure it pauses and returns empty. */
    private Optional<JsonNode> read(String path) {
        Optional<Response> response = http.send("GET", path, "").join();
        if (response.isEmpty()) {
            Polling.sleep(PAUSE);
            return Optional.empty();
        }
        return Optional.of(Unchecked.get(() -> JSON.readTree(response.get().text())));
    }

    private static String instances(String service) {
        return "/v1/namespaces/default/services/" + service + "/instances";
    }
}
