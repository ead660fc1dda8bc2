package io.serviceregistry.bench.benchmark.compare;

import static io.serviceregistry.bench.benchmark.compare.WorkloadFactory.MANY_CALLERS;

import io.serviceregistry.bench.load.InstanceNames;
import io.serviceregistry.bench.load.LoadTarget.ReadMode;
import io.serviceregistry.bench.report.PairedComparison;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Compares the registry with Consul ({@link ComparisonBenchmark#CONSUL}). Sends the same HTTP requests to Consul and to the registry's Consul API, and
 * the equivalent calls to the registry's gRPC API.
 */
record ConsulBenchmark(ComparePlan plan, WorkloadFactory http, WorkloadFactory grpc, WorkloadFactory consul) {
    static final String SETTINGS = "\nconsul: {enabled: true}\n";

    static List<PairedComparison> run(Testbed testbed) {
        ConsulApiCluster servers = testbed.startConsul();
        LaunchedRegistryCluster registry = testbed.newRegistry(SETTINGS);
        registry.startAll();
        servers.awaitReady();
        ConsulApiCluster api = ConsulApiCluster.of(registry);
        api.awaitReady();
        try (WorkloadFactory http = new WorkloadFactory(testbed, api);
                WorkloadFactory grpc =
                        new WorkloadFactory(testbed, registry, new InstanceNames("grpc", WorkloadFactory.INSTANCES));
                WorkloadFactory consul = new WorkloadFactory(testbed, servers)) {
            List.of(http, grpc, consul).forEach(WorkloadFactory::populateForLookups);
            ConsulBenchmark loads = new ConsulBenchmark(testbed.plan(), http, grpc, consul);
            List<PairedComparison> rows = new ArrayList<>();
            rows.addAll(
                    loads.compare("consistent lookups", (driver, name) -> driver.lookups(name, ReadMode.LINEARIZABLE)));
            rows.addAll(loads.compare("stale lookups", (driver, name) -> driver.lookups(name, ReadMode.LOCAL)));
            rows.addAll(loads.compare("registrations", (driver, name) -> driver.registrations(name, MANY_CALLERS)));
            return rows;
        }
    }

    private List<PairedComparison> compare(String name, BiFunction<WorkloadFactory, String, LoadSeries> load) {
        LoadSeries overHttp = load.apply(http, name + ", Consul API (beside Consul)");
        LoadSeries peer = load.apply(consul, name);
        LoadSeries overGrpc = load.apply(grpc, name + ", gRPC (beside Consul)");
        LoadSeries.warmUpAndMeasure(plan, List.of(overHttp, peer, overGrpc));
        List<PairedComparison> rows = new ArrayList<>(overHttp.compareWith(peer));
        rows.addAll(overGrpc.compareWith(peer));
        return rows;
    }
}
