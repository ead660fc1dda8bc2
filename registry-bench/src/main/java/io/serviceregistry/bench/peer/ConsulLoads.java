package io.serviceregistry.bench.peer;

import static io.serviceregistry.bench.peer.Driver.MANY_CALLERS;

import io.serviceregistry.bench.load.InstanceNames;
import io.serviceregistry.bench.load.Target.Freshness;
import io.serviceregistry.bench.report.Comparison;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Compares the registry with Consul ({@link Measure#CONSUL}). Sends the same HTTP requests to Consul and to the registry's Consul API, and
 * the equivalent calls to the registry's gRPC API.
 */
record ConsulLoads(Plan plan, Driver http, Driver grpc, Driver consul) {
    static final String SETTINGS = "\nconsul: {enabled: true}\n";

    static List<Comparison> run(Testbed testbed) {
        ConsulServers servers = testbed.startConsul();
        RegistryContender registry = testbed.newRegistry(SETTINGS);
        registry.startAll();
        servers.awaitReady();
        ConsulServers api = ConsulServers.of(registry);
        api.awaitReady();
        try (Driver http = new Driver(testbed, api);
                Driver grpc = new Driver(testbed, registry, new InstanceNames("grpc", Driver.INSTANCES));
                Driver consul = new Driver(testbed, servers)) {
            List.of(http, grpc, consul).forEach(Driver::populateForLookups);
            ConsulLoads loads = new ConsulLoads(testbed.plan(), http, grpc, consul);
            List<Comparison> rows = new ArrayList<>();
            rows.addAll(loads.compare(
                    "consistent lookups", (driver, name) -> driver.lookups(name, Freshness.LINEARIZABLE)));
            rows.addAll(loads.compare("stale lookups", (driver, name) -> driver.lookups(name, Freshness.LOCAL)));
            rows.addAll(loads.compare("registrations", (driver, name) -> driver.registrations(name, MANY_CALLERS)));
            return rows;
        }
    }

    private List<Comparison> compare(String name, BiFunction<Driver, String, Series> load) {
        Series overHttp = load.apply(http, name + ", Consul API (beside Consul)");
        Series peer = load.apply(consul, name);
        Series overGrpc = load.apply(grpc, name + ", gRPC (beside Consul)");
        Series.warmUpAndMeasure(plan, List.of(overHttp, peer, overGrpc));
        List<Comparison> rows = new ArrayList<>(overHttp.beside(peer));
        rows.addAll(overGrpc.beside(peer));
        return rows;
    }
}
