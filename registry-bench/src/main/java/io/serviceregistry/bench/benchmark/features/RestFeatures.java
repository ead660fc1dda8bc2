package io.serviceregistry.bench.benchmark.features;

import static io.serviceregistry.bench.benchmark.features.Feature.only;
import static io.serviceregistry.bench.benchmark.features.Feature.row;
import static io.serviceregistry.bench.benchmark.features.HostFleet.COMMIT;
import static io.serviceregistry.bench.benchmark.features.HostFleet.PER_HOST;
import static io.serviceregistry.bench.benchmark.features.HostFleet.PER_SERVICE;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/** The rows of the REST API, the simple HTTP API, the endpoints for Prometheus, and those of the web UI. */
final class RestFeatures {
    private static final String DEFAULT = "/v1/namespaces/default";
    private static final String SCRATCH = DEFAULT + "/services/scratch/instances";
    private static final String LARGE = DEFAULT + "/services/large";
    private static final String TARGET = "registry_instance_id\":\"host-";

    static final List<Feature> ALL = List.of(
            row("REST: register", c -> register(c, c.unique()), ConsulFeatures::register),
            row(
                    "REST: renew",
                    c -> {
                        String lease = c.untimed(() -> register(c, "old")).field("/lease_id");
                        c.send("POST", "/v1/leases:renew", "{'lease_ids': [" + lease + "]}")
                                .has("RENEWED");
                    },
                    ConsulFeatures::renew),
            row(
                    "REST: deregister",
                    c -> {
                        c.untimed(() -> register(c, "old"));
                        c.send("DELETE", SCRATCH + "/rest", "").has("revision");
                    },
                    ConsulFeatures::deregister),
            row(
                    "REST: look up a service",
                    c -> c.get(DEFAULT + "/services/service-1/instances").has(PER_SERVICE, COMMIT),
                    ConsulFeatures::lookUp),
            row(
                    "REST: look up the large service",
                    c -> c.afterChange().get(LARGE + "/instances").has(c.size() / 10, COMMIT),
                    ConsulFeatures::lookUpLarge),
            row(
                    "REST: select in the large service",
                    c -> c.afterChange()
                            .get(LARGE + "/instances?selector=metadata.zone=eu-0")
                            .has(c.size() / 30, COMMIT),
                    ConsulFeatures::filter),
            only(
                    "REST: one page of the large service",
                    c -> c.afterChange().get(LARGE + "/instances?limit=10").has(10, COMMIT)),
            only(
                    "REST: look up a missing service",
                    c -> c.afterChange()
                            .get(DEFAULT + "/services/api/instances")
                            .has("team-0")),
            only(
                    "REST: one page of services",
                    c -> c.afterChange().get(DEFAULT + "/services?page_size=5").has(5, "\"service\"")),
            only(
                    "REST: one page of services of *",
                    c -> c.afterChange()
                            .get("/v1/namespaces/*/services?page_size=5")
                            .has(5, "\"service\"")),
            only(
                    "REST: one page of namespaces",
                    c -> c.afterChange().get("/v1/namespaces?page_size=3").has(3, "\"namespace\"")),
            only(
                    "REST: usage of namespaces",
                    c -> c.afterChange().get("/v1/usage?page_size=3").has("\"default\"")),
            row(
                    "REST: change to a long poll",
                    c -> {
                        String revision = c.untimed(() -> register(c, "old")).field("/header/revision");
                        String tag = c.unique();
                        c.poll(
                                        "/v1/watch:poll?services=scratch&cluster_id=local&after=" + revision,
                                        () -> register(c, tag))
                                .has(tag);
                    },
                    ConsulFeatures::watch),
            only("REST: drain seven hosts at once, and undrain them", c -> {
                forHosts(c, "drain", ", 'status': 'draining', 'if_available': true");
                c.untimed(() -> c.get("/v1/overrides").has(FilledCluster.CONNECTIONS - 1, "\"host\":\"10"));
                forHosts(c, "undrain", "");
            }),
            only(
                    "REST: explain the large service",
                    c -> c.afterChange().get(LARGE + "/explanation").has("\"matching\":" + c.size() / 10)),
            only(
                    "REST: search the history",
                    c -> c.afterChange()
                            .get("/v1/history?service=missing")
                            .has("header")
                            .has(0, "instance_id")),
            only(
                    "REST: recent changes",
                    c -> c.afterChange().get("/v1/changes?page_size=1").has("host-")),
            only("REST: losses", c -> c.afterChange().get("/v1/losses").has("header")),
            row(
                    "REST: status",
                    c -> c.afterChange().get("/v1/status").has("LEADER"),
                    c -> c.get("/v1/agent/self").has("Leader")),
            row(
                    "REST: get a key",
                    c -> c.get(DEFAULT + "/keys/value?key=app/0/key-7").has("setting"),
                    ConsulFeatures::getKey),
            row("REST: put a key", c -> putKey(c, c.unique()), ConsulFeatures::putKey),
            row(
                    "REST: key to a long poll",
                    c -> {
                        String revision = c.untimed(() -> putKey(c, "old"));
                        String value = c.unique();
                        c.poll(
                                        DEFAULT + "/keys/watch?prefix=scratch&after_revision=" + revision,
                                        () -> putKey(c, value))
                                .has(value);
                    },
                    ConsulFeatures::watchKey),
            row(
                    "REST: session, lock and release",
                    c -> {
                        String id = "'request_id': {'client_id': '" + UUID.randomUUID() + "', 'sequence': %d}}";
                        String session = c.send(
                                        "POST",
                                        DEFAULT + "/sessions",
                                        "{'name': 'bench', 'ttl_millis': 60000, " + id.formatted(1))
                                .field("/session/id");
                        String lock = "{'name': 'rest', 'session_id': " + session;
                        c.send("POST", DEFAULT + "/locks/acquire", lock + '}').has("\"acquired\":true");
                        c.send("POST", DEFAULT + "/locks/release", lock + ", " + id.formatted(2));
                        c.send("DELETE", DEFAULT + "/sessions/" + session, "");
                    },
                    ConsulFeatures::lock),
            row(
                    "simple HTTP: register",
                    c -> c.send(
                                    "POST",
                                    "/register",
                                    "{'service': 'simple', 'address': 'http://192.0.2.1', 'ttl_seconds': 3600}")
                            .has("simple"),
                    ConsulFeatures::register),
            row(
                    "simple HTTP: look up a service",
                    c -> c.get("/discover/service-1").has(PER_SERVICE, "http://10"),
                    ConsulFeatures::lookUp),
            row(
                    "simple HTTP: list services",
                    c -> c.afterChange().get("/services").has("\"service-1\""),
                    ConsulFeatures::listServices),
            row(
                    "Prometheus: targets of a service",
                    c -> c.get("/prometheus/sd?service=service-1").has(PER_SERVICE, TARGET),
                    ConsulFeatures::lookUp),
            only(
                    "Prometheus: targets of *",
                    c -> c.afterChange().get("/prometheus/sd?namespace=*").has(c.size(), TARGET)),
            only("Prometheus: metrics", c -> c.afterChange().get("/metrics").has("registry_service_instances")),
            only("Prometheus: lookup behind six lists of targets", c -> {
                List<? extends CompletableFuture<?>> lists = c.untimed(() -> IntStream.rangeClosed(1, 6)
                        .mapToObj(i -> c.afterChange().start(i, "GET", "/prometheus/sd", ""))
                        .toList());
                ConsulFeatures.lookUp(c);
                c.untimed(() -> CompletableFuture.allOf(lists.toArray(CompletableFuture[]::new))
                        .join());
            }),
            only(
                    "UI: overview",
                    c -> c.afterChange().get("/v1/ui/overview?limit=10").has("EFFECTIVE_STATUS_UP")),
            only(
                    "UI: one page of services",
                    c -> c.afterChange()
                            .get("/v1/ui/services?namespace=default&limit=10")
                            .has("\"large\"|app-")),
            only(
                    "UI: one page of hosts",
                    c -> c.afterChange().get("/v1/ui/hosts?limit=10").has("10\\.0\\.")),
            only(
                    "UI: search",
                    c -> c.afterChange().get("/v1/ui/search?q=large&limit=10").has("large")),
            only(
                    "UI: unhealthy instances",
                    c -> c.afterChange().get("/v1/ui/unhealthy?limit=10").has(0, "host-")));

    private RestFeatures() {}

    private static Reply register(Caller c, String tag) {
        String json =
                "{'instance': {'key': {'instance_id': 'rest'}, 'endpoints': [{'uri': 'http://192.0.2.1'}], 'tags': ['%s'], 'lease': {'ttl_millis': 3600000}}}";
        return c.send("POST", SCRATCH, json.formatted(tag)).has("lease_id");
    }

    /** Returns the revision of the write. */
    private static String putKey(Caller c, String value) {
        return c.send("PUT", DEFAULT + "/keys/value", "{'key': 'scratch', 'text': '" + value + "'}")
                .field("/revision");
    }

    /** Takes hosts from all over the fleet, so that no service loses all its instances. */
    private static void forHosts(Caller c, String verb, String fields) {
        int step = c.size() / PER_HOST / FilledCluster.CONNECTIONS;
        IntStream.range(1, FilledCluster.CONNECTIONS)
                .mapToObj(i -> c.start(
                        i,
                        "POST",
                        "/v1/overrides:" + verb,
                        "{'group': {'all_namespaces': true, 'host': '" + HostFleet.host(i * step) + "'}" + fields
                                + '}'))
                .toList()
                .forEach(CompletableFuture::join);
    }
}
