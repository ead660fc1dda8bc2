package io.serviceregistry.bench.benchmark.features;

import static io.serviceregistry.bench.benchmark.features.Feature.only;
import static io.serviceregistry.bench.benchmark.features.Feature.same;
import static io.serviceregistry.bench.benchmark.features.HostFleet.COMMIT;
import static io.serviceregistry.bench.benchmark.features.HostFleet.PER_HOST;
import static io.serviceregistry.bench.benchmark.features.HostFleet.PER_SERVICE;

import java.util.List;

/** The rows of Consul's HTTP and DNS APIs. The rows of other interfaces use these calls as their equivalent in Consul. */
final class ConsulFeatures {
    private static final int A = 1;
    private static final int SRV = 33;

    static final List<Feature> ALL = List.of(
            same("Consul API: register in the catalog", ConsulFeatures::register),
            same("Consul API: deregister from the catalog", ConsulFeatures::deregister),
            same("Consul API: register with the agent", ConsulFeatures::registerWithTtl),
            same("Consul API: pass a TTL check", ConsulFeatures::renew),
            same("Consul API: maintenance on and off", ConsulFeatures::drain),
            same("Consul API: look up a service", ConsulFeatures::lookUp),
            same("Consul API: look up the large service", ConsulFeatures::lookUpLarge),
            same("Consul API: filter the large service", ConsulFeatures::filter),
            same("Consul API: list services", ConsulFeatures::listServices),
            same(
                    "Consul API: list nodes",
                    c -> c.afterChange().get("/v1/catalog/nodes").has(c.size() / PER_HOST, "\"host-")),
            same(
                    "Consul API: services of a node",
                    c -> c.afterChange().get("/v1/catalog/node/host-3").has(PER_HOST, COMMIT)),
            same(
                    "Consul API: checks of a node",
                    c -> c.afterChange().get("/v1/health/node/host-3").has(PER_HOST, "200 OK")),
            same(
                    "Consul API: list all checks",
                    c -> c.afterChange().get("/v1/health/state/any").has(c.size(), "200 OK")),
            same(
                    "Consul API: list critical checks",
                    c -> c.afterChange()
                            .get("/v1/health/state/critical")
                            .has("^\\[")
                            .has(0, "200 OK")),
            same(
                    "Consul API: services of the agent",
                    c -> c.afterChange().get("/v1/agent/services").has("^\\{").has(0, COMMIT)),
            same("Consul API: change to a blocking query", ConsulFeatures::watch),
            same("Consul API: get a key", ConsulFeatures::getKey),
            same("Consul API: put a key", ConsulFeatures::putKey),
            same("Consul API: list all keys", ConsulFeatures::listKeys),
            same(
                    "Consul API: list folders",
                    c -> c.get("/v1/kv/app/?keys&separator=/").has(c.cluster().keys() / 50, "app/")),
            same("Consul API: transaction", ConsulFeatures::transact),
            same("Consul API: key to a blocking query", ConsulFeatures::watchKey),
            same("Consul API: session, lock and release", ConsulFeatures::lock),
            only(
                    "Consul API: look up in a namespace",
                    c -> c.get("/v1/health/service/api?ns=team-1").has(1, "\"Port\":80")),
            same("DNS: A of a service", c -> c.expect(true, c.resolve("service-1.service.consul", A) >= 3)),
            same(
                    "DNS: SRV of the large service",
                    c -> c.expect(true, c.afterChange().resolve("prod.large.service.consul", SRV) >= 3)),
            same("DNS: A of a node", c -> c.count(1, c.afterChange().resolve("host-3.node.consul", A))),
            same("DNS: missing service", c -> c.count(0, c.afterChange().resolve("missing.service.consul", A))),
            only("DNS: exclusive tag", c -> c.count(1, c.resolve("primary.db.service.consul", SRV))),
            only("DNS: service of a namespace", c -> c.count(1, c.resolve("api.service.team-1.ns.consul", A))));

    private ConsulFeatures() {}

    static void register(Caller c) {
        register(c, c.unique());
    }

    private static Reply register(Caller c, String tag) {
        String json =
                "{'Node': 'scratch', 'Address': '192.0.2.1', 'Service': {'Service': 'changing', 'Port': 80, 'Tags': ['%s']}}";
        return c.send("PUT", "/v1/catalog/register", json.formatted(tag)).has("true");
    }

    static void deregister(Caller c) {
        c.untimed(() -> register(c, "old"));
        c.send("PUT", "/v1/catalog/deregister", "{'Node': 'scratch', 'ServiceID': 'changing'}")
                .has("true");
    }

    private static Reply registerWithTtl(Caller c) {
        String json =
                "{'Name': 'local', 'Address': '192.0.2.1', 'Port': 80, 'Tags': ['%s'], 'Check': {'TTL': '1h', 'Status': 'passing'}}";
        String tag = c.unique();
        c.send("PUT", "/v1/agent/service/register", json.formatted(tag));
        return c.untimed(() -> c.get("/v1/agent/service/local").has(tag));
    }

    static void renew(Caller c) {
        c.untimed(() -> registerWithTtl(c));
        c.send("PUT", "/v1/agent/check/pass/service:local", "");
    }

    static void drain(Caller c) {
        c.untimed(() -> registerWithTtl(c));
        c.send("PUT", "/v1/agent/service/maintenance/local?enable=true", "");
        c.untimed(() -> c.get("/v1/agent/checks").has("_service_maintenance"));
        c.send("PUT", "/v1/agent/service/maintenance/local?enable=false", "");
    }

    static void lookUp(Caller c) {
        c.get("/v1/health/service/service-1?passing").has(PER_SERVICE, COMMIT);
    }

    static void lookUpLarge(Caller c) {
        c.afterChange().get("/v1/health/service/large?passing").has(c.size() / 10, COMMIT);
    }

    static void filter(Caller c) {
        c.afterChange()
                .get("/v1/health/service/large?filter=Service.Meta.zone==%22eu-0%22")
                .has(c.size() / 30, COMMIT);
    }

    static void listServices(Caller c) {
        c.afterChange().get("/v1/catalog/services").has(c.cluster().fleet().services(), "\"service-");
    }

    static void watch(Caller c) {
        c.untimed(() -> register(c, "old"));
        String tag = c.unique();
        c.poll(blocking(c, "/v1/health/service/changing"), () -> register(c, tag))
                .has(tag);
    }

    static void getKey(Caller c) {
        c.get("/v1/kv/app/0/key-7?raw").has("setting=on");
    }

    static void putKey(Caller c) {
        c.send("PUT", "/v1/kv/scratch", c.unique()).has("true");
    }

    static void listKeys(Caller c) {
        c.get("/v1/kv/app/?recurse").has(c.cluster().keys(), "/key-");
    }

    static void transact(Caller c) {
        String json =
                "[{'KV': {'Verb': 'check-not-exists', 'Key': 'missing'}}, {'KV': {'Verb': 'set', 'Key': 'scratch', 'Value': 'eA=='}}]";
        c.send("PUT", "/v1/txn", json).has("\"scratch\"");
    }

    static void watchKey(Caller c) {
        c.untimed(() -> c.send("PUT", "/v1/kv/scratch", "old"));
        String value = c.unique();
        c.poll(blocking(c, "/v1/kv/scratch") + "&raw", () -> c.send("PUT", "/v1/kv/scratch", value))
                .has(value);
    }

    static void lock(Caller c) {
        String session = c.send("PUT", "/v1/session/create", "{'TTL': '60s'}").field("/ID");
        c.send("PUT", "/v1/kv/lock?acquire=" + session, "").has("true");
        c.send("PUT", "/v1/kv/lock?release=" + session, "").has("true");
        c.send("PUT", "/v1/session/destroy/" + session, "").has("true");
    }

    /** Returns the path of a query that blocks until the current result changes. */
    private static String blocking(Caller c, String path) {
        return path + "?index="
                + c.untimed(() -> c.start(0, "GET", path, "").join().headers().get("x-consul-index"));
    }
}
