package io.serviceregistry.bench.benchmark.compare;

import static io.serviceregistry.bench.benchmark.compare.LoadWorkloadFactory.MANY_CALLERS;

import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadTarget.ReadMode;
import io.serviceregistry.bench.report.PairedComparison;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Compares the registry with Consul ({@link ComparisonBenchmark#CONSUL}). Sends the same HTTP requests to Consul and to the registry's Consul API, and
 * the equivalent calls to the registry's gRPC API, once the registry has reached its steady state.
 */
final class ConsulBenchmark {
    static final String SETTINGS = "\nconsul: {enabled: true}\n";

    private ConsulBenchmark() {}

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
            List<RepeatedLoadRuns> overHttp = loads(http, ", Consul API (beside Consul)");
            List<RepeatedLoadRuns> overGrpc = loads(grpc, ", gRPC (beside Consul)");
            List<RepeatedLoadRuns> peer = loads(consul, "");
            ComparisonSettings plan = testbed.plan();
            RepeatedLoadRuns.reachSteadyState(
                    plan, Stream.concat(overHttp.stream(), overGrpc.stream()).toList());
            List<PairedComparison> rows = new ArrayList<>();
            for (int i = 0; i < peer.size(); i++) {
                peer.get(i).warmUp(plan.firstWarmUpSeconds());
                RepeatedLoadRuns.measure(plan, 0, List.of(overHttp.get(i), peer.get(i), overGrpc.get(i)));
                rows.addAll(overHttp.get(i).compareWith(peer.get(i)));
                rows.addAll(overGrpc.get(i).compareWith(peer.get(i)));
            }
            return rows;
        }
    }

    private static List<RepeatedLoadRuns> loads(LoadWorkloadFactory system, String suffix) {
        system.populateForLookups();
        return List.of(
                system.lookups("consistent lookups" + suffix, ReadMode.LINEARIZABLE),
                system.lookups("stale lookups" + suffix, ReadMode.LOCAL),
                system.registrations("registrations" + suffix, MANY_CALLERS));
    }
}
