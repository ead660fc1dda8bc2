package io.serviceregistry.bench.benchmark.compare;

import static io.serviceregistry.bench.benchmark.compare.LoadWorkloadFactory.MANY_CALLERS;

import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadTarget.ReadMode;
import io.serviceregistry.bench.report.PairedComparison;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Compares the registry with Consul ({@link ComparisonBenchmark#CONSUL}). Sends the same HTTP requests to Consul and to the registry's Consul API, and
 * the equivalent calls to the registry's gRPC API.
 */
record ConsulBenchmark(
        ComparisonSettings plan, LoadWorkloadFactory http, LoadWorkloadFactory grpc, LoadWorkloadFactory consul) {
    static final String SETTINGS = "\nconsul: {enabled: true}\n";

    static List<PairedComparison> run(BenchmarkClusterFactory testbed) {
        ConsulApiCluster servers = testbed.startConsul();
        LaunchedRegistryCluster registry = testbed.newRegistry(SETTINGS);
        registry.startAll();
        servers.awaitReady();
        ConsulApiCluster api = ConsulApiCluster.of(registry);
        api.awaitReady();
        try (LoadWorkloadFactory http = new LoadWorkloadFactory(testbed, api);
                LoadWorkloadFactory grpc = new LoadWorkloadFactory(
                        testbed, registry, new InstanceNameGenerator("grpc", LoadWorkloadFactory.INSTANCES));
                LoadWorkloadFactory consul = new LoadWorkloadFactory(testbed, servers)) {
            List.of(http, grpc, consul).forEach(LoadWorkloadFactory::populateForLookups);
            ConsulBenchmark loads = new ConsulBenchmark(testbed.plan(), http, grpc, consul);
            List<PairedComparison> rows = new ArrayList<>();
            rows.addAll(
                    loads.compare("consistent lookups", (driver, name) -> driver.lookups(name, ReadMode.LINEARIZABLE)));
            rows.addAll(loads.compare("stale lookups", (driver, name) -> driver.lookups(name, ReadMode.LOCAL)));
            rows.addAll(loads.compare("registrations", (driver, name) -> driver.registrations(name, MANY_CALLERS)));
            return rows;
        }
    }

    private List<PairedComparison> compare(
            String name, BiFunction<LoadWorkloadFactory, String, RepeatedLoadRuns> load) {
        RepeatedLoadRuns overHttp = load.apply(http, name + ", Consul API (beside Consul)");
        RepeatedLoadRuns peer = load.apply(consul, name);
        RepeatedLoadRuns overGrpc = load.apply(grpc, name + ", gRPC (beside Consul)");
        RepeatedLoadRuns.measure(plan, plan.firstWarmUpSeconds(), List.of(overHttp, peer, overGrpc));
        List<PairedComparison> rows = new ArrayList<>(overHttp.compareWith(peer));
        rows.addAll(overGrpc.compareWith(peer));
        return rows;
    }
}
