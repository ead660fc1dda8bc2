package io.serviceregistry.bench.benchmark.features;

import static io.serviceregistry.bench.benchmark.features.Feature.only;
import static io.serviceregistry.bench.benchmark.features.Feature.row;
import static io.serviceregistry.bench.benchmark.features.HostFleet.PER_SERVICE;
import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** The rows of {@code registryctl}, beside the {@code consul} command. Each call is a new process. */
final class CliFeatures {
    private static final int APPLIED = 500;

    private static final Consumer<Caller> CONSUL_LOOKUP =
            c -> c.run("catalog nodes -service=service-1").has("host-");
    private static final Consumer<Caller> CONSUL_LARGE_LOOKUP =
            c -> c.run("catalog nodes -service=large").has(c.size() / 10, "host-");
    private static final Consumer<Caller> CONSUL_SERVICES =
            c -> c.run("catalog services").has(c.cluster().fleet().services(), "service-");

    static final List<Feature> ALL = List.of(
            row("registryctl: discover", c -> c.run("discover service-1").has(PER_SERVICE, "host-"), CONSUL_LOOKUP),
            row(
                    "registryctl: discover --passing, large service",
                    c -> c.run("discover large --passing").has(c.size() / 10, "host-"),
                    CONSUL_LARGE_LOOKUP),
            row(
                    "registryctl: discover --wait, large service",
                    c -> c.run("discover large --wait 1m").has(c.size() / 10, "host-"),
                    CONSUL_LARGE_LOOKUP),
            row(
                    "registryctl: watch --once",
                    c -> c.run("watch service-1 --once").has(PER_SERVICE, "host-"),
                    c -> c.run("watch -type=service -service=service-1").has(PER_SERVICE, HostFleet.COMMIT)),
            row(
                    "registryctl: services of *",
                    c -> c.run("services -n *").has(c.cluster().fleet().services(), "service-"),
                    CONSUL_SERVICES),
            only(
                    "registryctl: namespaces",
                    c -> c.run("namespaces").has(c.cluster().teams(), "team-")),
            row(
                    "registryctl: register",
                    c -> c.run("register scratch --id cli --ttl none --tag " + c.unique())
                            .has("scratch"),
                    c -> c.run("services register -name=cli -tag=" + c.unique()).has("Registered")),
            only("registryctl: drain a host", c -> {
                c.run("drain --yes --host " + HostFleet.host(3)).has("5 instances");
                c.untimed(() -> c.send(
                        "POST",
                        "/v1/overrides:undrain",
                        "{'group': {'all_namespaces': true, 'host': '" + HostFleet.host(3) + "'}}"));
            }),
            only(
                    "registryctl: weight show, large service",
                    c -> c.run("weight show large").has(c.size() / 10, "host-")),
            only("registryctl: history", c -> c.run("history db").has("REASON|No ")),
            only("registryctl: quota list", c -> c.run("quota list").has("team-1")),
            row(
                    "registryctl: status",
                    c -> c.run("status").has("(?i)leader"),
                    c -> c.run("operator raft list-peers").has("leader")),
            row(
                    "registryctl: kv get",
                    c -> c.run("kv get app/0/key-7").has("setting=on"),
                    c -> c.run("kv get app/0/key-7").has("setting=on")),
            row(
                    "registryctl: kv list",
                    c -> c.run("kv list app/").has(c.cluster().keys(), "/key-"),
                    c -> c.run("kv get -recurse app/").has(c.cluster().keys(), "/key-")),
            Feature.same(
                    "registryctl: kv export",
                    c -> c.run("kv export app/").has(c.cluster().keys(), "/key-")),
            row(
                    "registryctl: lock",
                    c -> c.run("lock cli -- echo held").has("held"),
                    c -> c.run("lock cli echo held").has("held")),
            only(
                    "registryctl: token list",
                    c -> c.run("token list").has(c.cluster().teams(), "(?m)^(token:)?team-")),
            row("registryctl: backup save", c -> backUp(c, "backup save "), c -> backUp(c, "snapshot save ")),
            only("registryctl: template of all services", c -> {
                c.write("template", "{{#services}}{{#instances}}server {{address}}\n{{/instances}}{{/services}}");
                String file = c.unique();
                c.run("template --once template:" + file);
                c.read(file).has(c.size(), "server 10\\.");
            }),
            only(
                    "registryctl: export a service",
                    c -> c.run("export " + c.unique() + " --set s --service service-1")
                            .has("(?m)^" + PER_SERVICE + " exported")),
            only("registryctl: export all keys", c -> {
                String directory = c.unique();
                c.run("export " + directory + " --set s --keys app/")
                        .has(c.cluster().keys() + " exported");
                c.read(directory + "/keys.yaml");
            }),
            only("registryctl: apply " + APPLIED + " instances", c -> {
                String zone = c.unique();
                c.write(
                        "bulk.yaml",
                        IntStream.range(0, APPLIED)
                                .mapToObj(i -> "- {namespace: bulk, service: s%d, id: i%d, zone: %s}\n"
                                        .formatted(i / 4, i, zone))
                                .collect(joining("", "set: bulk\nservices:\n", "")));
                c.run("apply -f bulk.yaml").has(APPLIED + " (created|updated)");
            }),
            only("registryctl: apply --prune of one instance", c -> {
                c.write("one/set.yaml", "set: one\nservices: [{service: pruned, id: " + c.unique() + "}]");
                c.run("apply -f one --prune").has("1 created");
            }));

    private CliFeatures() {}

    private static void backUp(Caller c, String command) {
        String file = c.unique();
        c.run(command + file);
        c.expect(true, c.read(file).text().length() > c.size());
    }
}
