package io.serviceregistry.bench.benchmark.compare;

import static io.serviceregistry.bench.benchmark.compare.LoadWorkloadFactory.MANY_CALLERS;

import io.serviceregistry.bench.load.LoadTarget.ReadMode;
import io.serviceregistry.bench.report.PairedComparison;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The benchmarks that apply the same load alternately to warmed-up clusters of the registry and etcd. */
final class ThroughputBenchmarks {
    private static final int MESSAGES_PER_STREAM = 16;
    private static final int LEASES_PER_BATCH = 100;

    private ThroughputBenchmarks() {}

    /**
     * Warms up the load generator on throwaway clusters. Otherwise its JIT compilation would slow down the system that is measured first.
     * Returns no rows.
     */
    static List<PairedComparison> warmUpGenerator(BenchmarkClusterFactory testbed) {
        double seconds = testbed.plan().firstWarmUpSeconds();
        for (BenchmarkedGrpcCluster contender : testbed.startPair().both()) {
            try (LoadWorkloadFactory driver = new LoadWorkloadFactory(testbed, contender)) {
                driver.mixed().warmUp(seconds);
                driver.registrations(registrationsRow(MANY_CALLERS), MANY_CALLERS)
                        .warmUp(seconds);
            }
        }
        return List.of();
    }

    static List<PairedComparison> registrations(BenchmarkClusterFactory testbed) {
        ComparisonSettings plan = testbed.plan();
        RegistryAndEtcdClusters pair = testbed.startPair();
        List<PairedComparison> rows = new ArrayList<>();
        try (LoadWorkloadFactory ours = new LoadWorkloadFactory(testbed, pair.registry());
                LoadWorkloadFactory theirs = new LoadWorkloadFactory(testbed, pair.peer())) {
            List<RepeatedLoadRuns> mixed = List.of(ours.mixed(), theirs.mixed());
            double half = plan.mixedLoadSeconds() / 2;
            String warm = registrationsRow(MANY_CALLERS);
            for (String name : List.of(warm + String.format(Locale.ROOT, ", after %.0f s of mixed load", half), warm)) {
                mixed.forEach(series -> series.warmUp(half));
                rows.addAll(ours.compareWith(theirs, 0, driver -> driver.registrations(name, MANY_CALLERS)));
            }
            List.of(ours, theirs).forEach(driver -> driver.populate(LoadWorkloadFactory.INSTANCES - MANY_CALLERS));
            rows.add(FootprintBenchmark.residentMemory(" after the load", List.of(pair)));
            rows.addAll(ours.compareWith(theirs, 0, driver -> driver.registrations(registrationsRow(64), 64)));
            // A single caller uses code paths that the batched loads have not warmed up.
            rows.addAll(ours.compareWith(
                    theirs, plan.firstWarmUpSeconds(), driver -> driver.sequentialRegistrations(registrationsRow(1))));
            if (plan.further()) {
                rows.add(new FailoverBenchmark(pair, plan).newLeaderLatency());
            }
        }
        rows.add(FootprintBenchmark.restarts(pair, plan, LoadWorkloadFactory.INSTANCES));
        return rows;
    }

    /**
     * Runs the renewal benchmark ({@link ComparisonBenchmark#RENEWALS}) on 256 streams. Each stream has either 16 messages of one lease or one message
     * of 100 leases in flight. The registry commits renewals to a quorum once per tick, whereas etcd's leader renews leases only in memory.
     */
    static List<PairedComparison> renewals(BenchmarkClusterFactory testbed) {
        RegistryAndEtcdClusters pair = testbed.startPair();
        try (LoadWorkloadFactory ours = new LoadWorkloadFactory(testbed, pair.registry());
                LoadWorkloadFactory theirs = new LoadWorkloadFactory(testbed, pair.peer())) {
            int messages = MANY_CALLERS * MESSAGES_PER_STREAM;
            String name = "renewals, 1 a message";
            long[] leases = ours.leases(MANY_CALLERS * LEASES_PER_BATCH);
            RepeatedLoadRuns single = ours.renewals(name, leases, messages, 1);
            RepeatedLoadRuns batched = ours.renewals("renewals, 100 a message", leases, MANY_CALLERS, LEASES_PER_BATCH);
            RepeatedLoadRuns peer = theirs.renewals(name, theirs.leases(messages), messages, 1);
            RepeatedLoadRuns.measure(
                    testbed.plan(), testbed.plan().firstWarmUpSeconds(), List.of(single, peer, batched));
            List<PairedComparison> rows = new ArrayList<>(single.compareWith(peer));
            rows.addAll(batched.compareWith(peer));
            return rows;
        }
    }

    static List<PairedComparison> discovery(BenchmarkClusterFactory testbed) {
        ComparisonSettings plan = testbed.plan();
        RegistryAndEtcdClusters pair = testbed.startPair();
        try (LoadWorkloadFactory ours = new LoadWorkloadFactory(testbed, pair.registry());
                LoadWorkloadFactory theirs = new LoadWorkloadFactory(testbed, pair.peer())) {
            List.of(ours, theirs).forEach(LoadWorkloadFactory::populateForLookups);
            RepeatedLoadRuns linearizable = ours.lookups("linearizable discover", ReadMode.LINEARIZABLE);
            RepeatedLoadRuns peerLinearizable = theirs.lookups("linearizable discover", ReadMode.LINEARIZABLE);
            RepeatedLoadRuns local = ours.lookups("local discover", ReadMode.LOCAL);
            RepeatedLoadRuns peerLocal = theirs.lookups("local discover", ReadMode.LOCAL);
            RepeatedLoadRuns.measure(
                    plan, plan.firstWarmUpSeconds(), List.of(linearizable, peerLinearizable, local, peerLocal));
            List<PairedComparison> rows = new ArrayList<>(linearizable.compareWith(peerLinearizable));
            rows.addAll(local.compareWith(peerLocal));
            rows.add(PairedComparison.ofCost(
                    "CPU of a linearizable / a local discover",
                    "x",
                    linearizable.cpuDividedBy(local),
                    peerLinearizable.cpuDividedBy(peerLocal)));
            if (plan.further()) {
                try (EchoBaselineCluster echo = EchoBaselineCluster.of(testbed, pair.registry(), ours.anyService());
                        LoadWorkloadFactory echoed = new LoadWorkloadFactory(testbed, echo)) {
                    String name = "local discover (beside an echo)";
                    rows.addAll(ours.compareWith(
                            echoed, plan.firstWarmUpSeconds(), each -> each.lookups(name, ReadMode.LOCAL)));
                }
            }
            return rows;
        }
    }

    static String registrationsRow(int callers) {
        return "registrations, " + callers + (callers == 1 ? " caller" : " callers");
    }
}
