package io.serviceregistry.bench.security;

import io.serviceregistry.bench.cluster.RegistryCluster;
import io.serviceregistry.bench.load.Caller;
import io.serviceregistry.bench.load.ClosedLoop;
import io.serviceregistry.bench.load.InstanceNames;
import io.serviceregistry.bench.load.LoadResult;
import io.serviceregistry.bench.load.Population;
import io.serviceregistry.bench.load.Target;
import io.serviceregistry.bench.load.Target.Freshness;
import io.serviceregistry.bench.load.Workload;
import io.serviceregistry.bench.report.Comparison;
import io.serviceregistry.bench.report.Comparison.Better;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures the throughput cost of TLS and access control on three clusters, with closed-loop load on one at a time. The workloads are those
 * of {@code registry-bench compare}.
 */
final class Cost {
    private record Job(String name, Workload workload, int callers, Freshness freshness) {
        List<Caller> on(Target target) {
            Workload.Size size = new Workload.Size(callers, 256, 1, 100, freshness, 1);
            InstanceNames names = new InstanceNames(name.replace(' ', '-'));
            return workload.callers(target, size, names, Population.register(target, names, workload.population(size)));
        }
    }

    /** The workloads, in order. Registrations run last because they leave the clusters with different numbers of instances. */
    private static final List<Job> JOBS = List.of(
            new Job("local reads", Workload.DISCOVER, 256, Freshness.LOCAL),
            new Job("linearizable reads", Workload.DISCOVER, 256, Freshness.LINEARIZABLE),
            new Job("renewals", Workload.RENEW, 4_096, Freshness.LINEARIZABLE),
            new Job("registrations", Workload.REGISTER, 256, Freshness.LINEARIZABLE));

    private Cost() {}

    static void measure(Trial trial) {
        try (RegistryCluster plain = trial.cluster("plaintext", "");
                RegistryCluster tls = trial.cluster("tls", "").withTls(Trial.LONG);
                RegistryCluster rights =
                        trial.cluster("rights", "").withTls(Trial.LONG).withRights()) {
            List<RegistryCluster> clusters = List.of(plain, tls, rights);
            clusters.forEach(Trial::start);
            List<Comparison> comparisons = new ArrayList<>();
            for (Job job : JOBS) {
                List<List<LoadResult>> runs = run(trial, job, clusters);
                trial.say()
                        .accept(job.name() + ": "
                                + runs.stream()
                                        .map(List::stream)
                                        .map(Trial::outcomes)
                                        .toList());
                comparisons.add(compare(job.name() + ", TLS", runs.get(1), runs.get(0)));
                comparisons.add(compare(job.name() + ", TLS and rights", runs.get(2), runs.get(0)));
            }
            trial.say()
                    .accept(Comparison.table(comparisons, "secure", "plaintext").toString());
        }
    }

    private static List<List<LoadResult>> run(Trial trial, Job job, List<RegistryCluster> clusters) {
        List<Target> targets = clusters.stream()
                .map(cluster -> Trial.target(cluster.addresses(), cluster.credentials()))
                .toList();
        try {
            return trial.inTurn(targets.stream().map(job::on).toList(), ClosedLoop::run);
        } finally {
            targets.forEach(Target::close);
        }
    }

    private static Comparison compare(String name, List<LoadResult> secure, List<LoadResult> plain) {
        return new Comparison(
                name,
                "1/s",
                Better.MORE,
                secure.stream().map(LoadResult::itemsPerSecond).toList(),
                plain.stream().map(LoadResult::itemsPerSecond).toList());
    }
}
