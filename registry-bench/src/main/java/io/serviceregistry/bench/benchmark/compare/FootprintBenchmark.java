package io.serviceregistry.bench.benchmark.compare;

import io.serviceregistry.bench.cluster.Jcmd;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.report.PairedComparison;
import io.serviceregistry.testkit.ServerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Measures the memory usage of nodes, and the time from the restart of a killed follower until it serves a linearizable read. */
final class FootprintBenchmark {
    private static final double MEBI = 1 << 20;

    private FootprintBenchmark() {}

    static List<PairedComparison> run(BenchmarkClusterFactory testbed) {
        RegistryAndEtcdClusters pair = testbed.startPair();
        int instances = testbed.plan().instances();
        List<List<Double>> resident = new ArrayList<>();
        for (BenchmarkedGrpcCluster contender : pair.both()) {
            testbed.print(
                    String.format(Locale.ROOT, "  registering %,d instances with %s", instances, contender.name()));
            try (var driver = new LoadWorkloadFactory(testbed, contender, new InstanceNameGenerator("footprint"))) {
                driver.populate(instances);
            }
            // Measure now, so that the first system does not get more time to release memory than the second.
            contender.awaitIdle();
            resident.add(sizes(Stream.of(contender), ServerProcess::residentBytes));
        }
        Path javaHome = testbed.java().javaHome();
        List<Double> heap =
                sizes(Stream.of(pair.registry()), process -> new Jcmd(javaHome, process.pid()).heapBytesInUse());
        String instancesSuffix = instancesSuffix(instances);
        return List.of(
                PairedComparison.ofCost("resident memory" + instancesSuffix, "MiB", resident.get(0), resident.get(1)),
                PairedComparison.ofCost(
                        "heap after a collection" + instancesSuffix + " (etcd: resident)",
                        "MiB",
                        heap,
                        resident.get(1)),
                restarts(pair, testbed.plan(), instances));
    }

    static PairedComparison residentMemory(String condition, List<RegistryAndEtcdClusters> pairs) {
        return PairedComparison.ofCost(
                "resident memory" + condition,
                "MiB",
                sizes(pairs.stream().map(RegistryAndEtcdClusters::registry), ServerProcess::residentBytes),
                sizes(pairs.stream().map(RegistryAndEtcdClusters::peer), ServerProcess::residentBytes));
    }

    /** Returns the memory size of each node in MiB, in ascending order, so that a comparison pairs the nodes by rank. */
    static List<Double> sizes(Stream<BenchmarkedGrpcCluster> clusters, ToLongFunction<ServerProcess> bytes) {
        return clusters.flatMap(cluster -> cluster.processes().stream())
                .map(process -> bytes.applyAsLong(process) / MEBI)
                .sorted()
                .toList();
    }

    /** Kills and restarts followers, alternating between the two systems, and compares the restart times. */
    static PairedComparison restarts(RegistryAndEtcdClusters pair, ComparisonSettings plan, int instances) {
        List<Double> registry = new ArrayList<>();
        List<Double> peer = new ArrayList<>();
        for (int restart = 0; restart < plan.restarts(); restart++) {
            registry.add(restartSeconds(pair, pair.registry(), restart));
            peer.add(restartSeconds(pair, pair.peer(), restart));
        }
        return PairedComparison.ofCost("restart" + instancesSuffix(instances), "s", registry, peer);
    }

    private static double restartSeconds(RegistryAndEtcdClusters pair, BenchmarkedGrpcCluster contender, int number) {
        List<String> followers = new ArrayList<>(contender.ids());
        followers.remove(contender.leader());
        String follower = followers.get(number % followers.size());
        contender.process(follower).kill();
        double seconds = contender.startAndAwait(List.of(follower));
        pair.progress()
                .accept(String.format(
                        Locale.ROOT, "  %s: restart of %s in %.2f s", contender.name(), follower, seconds));
        contender.awaitIdle();
        return seconds;
    }

    private static String instancesSuffix(int instances) {
        return String.format(Locale.ROOT, " at %,d instances", instances);
    }
}
