package io.serviceregistry.bench.benchmark.security;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadDriver;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.bench.load.LoadTarget.ReadMode;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.load.Workload;
import io.serviceregistry.bench.report.PairedComparison;
import io.serviceregistry.bench.report.PairedComparison.Direction;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the throughput cost of TLS and access control on three clusters, with closed-loop load on one at a time. The workloads are those
 * of {@code registry-bench compare}.
 */
final class SecurityOverheadBenchmark {
    private record Scenario(String name, Workload workload, int callers, ReadMode readMode) {
        List<SimulatedLoadClient> createCallers(LoadTarget target) {
            Workload.Size size = new Workload.Size(callers, 256, 1, 100, readMode, 1);
            return workload.prepare(target, size, new InstanceNameGenerator(name.replace(' ', '-')));
        }
    }

    /** The workloads, in order. Registrations run last because they leave the clusters with different numbers of instances. */
    private static final List<Scenario> SCENARIOS = List.of(
            new Scenario("local reads", Workload.DISCOVER, 256, ReadMode.LOCAL),
            new Scenario("linearizable reads", Workload.DISCOVER, 256, ReadMode.LINEARIZABLE),
            new Scenario("renewals", Workload.RENEW, 4_096, ReadMode.LINEARIZABLE),
            new Scenario("registrations", Workload.REGISTER, 256, ReadMode.LINEARIZABLE));

    private SecurityOverheadBenchmark() {}

    static void measure(SecurityBenchmarkContext context) {
        try (RegistryCluster plain = context.cluster("plaintext", "");
                RegistryCluster tls = context.cluster("tls", "").withTls(SecurityBenchmarkContext.LIFETIME);
                RegistryCluster accessControlled = context.cluster("rights", "")
                        .withTls(SecurityBenchmarkContext.LIFETIME)
                        .withAccessControl()) {
            List<RegistryCluster> clusters = List.of(plain, tls, accessControlled);
            clusters.forEach(RegistryCluster::startAndAwaitReady);
            List<PairedComparison> comparisons = new ArrayList<>();
            for (Scenario scenario : SCENARIOS) {
                List<List<LoadResult>> runs = run(context, scenario, clusters);
                var outcomes = runs.stream().map(List::stream).map(SecurityBenchmarkContext::outcomes);
                context.print(scenario.name() + ": " + outcomes.toList());
                comparisons.add(compare(scenario.name() + ", TLS", runs.get(1), runs.get(0)));
                comparisons.add(compare(scenario.name() + ", TLS and rights", runs.get(2), runs.get(0)));
            }
            context.print(PairedComparison.table(comparisons, "secure", "plaintext"));
        }
    }

    private static List<List<LoadResult>> run(
            SecurityBenchmarkContext context, Scenario scenario, List<RegistryCluster> clusters) {
        List<LoadTarget> targets = clusters.stream()
                .map(cluster -> SecurityBenchmarkContext.target(cluster.addresses(), cluster.credentials()))
                .toList();
        try {
            return context.runInterleaved(
                    targets.stream().map(scenario::createCallers).toList(),
                    (callers, phases) -> LoadDriver.run(callers, LoadDriver.CLOSED_LOOP, phases));
        } finally {
            targets.forEach(LoadTarget::close);
        }
    }

    private static PairedComparison compare(String name, List<LoadResult> secure, List<LoadResult> plain) {
        return new PairedComparison(name, "1/s", Direction.MORE, rates(secure), rates(plain));
    }

    private static List<Double> rates(List<LoadResult> runs) {
        return runs.stream().map(LoadResult::itemsPerSecond).toList();
    }
}
