package io.serviceregistry.bench.benchmark.compare;

import static io.serviceregistry.bench.benchmark.compare.LoadWorkloadFactory.MANY_CALLERS;
import static java.util.concurrent.CompletableFuture.delayedExecutor;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadPhases;
import io.serviceregistry.bench.report.PairedComparison;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The startup and idle benchmarks, which measure the first seconds of a cluster. Each pair of samples comes from a new pair of clusters.
 */
final class ColdStartBenchmarks {
    private static final int FIRST_SECONDS = 6;
    private static final int IDLE_FROM_SECONDS = 15;
    private static final int IDLE_UNTIL_SECONDS = 35;

    /** Maximum number of cluster pairs in the idle benchmark; low enough that all have started before the first is sampled. */
    private static final int MAX_IDLE_PAIRS = 3;

    private ColdStartBenchmarks() {}

    private record Start(double readySeconds, RepeatedLoadRuns.Run registrations) {}

    /** Runs the startup benchmark ({@link ComparisonBenchmark#STARTUP}), with only one cluster running at a time. */
    static List<PairedComparison> startup(BenchmarkClusterFactory testbed) {
        String name = ThroughputBenchmarks.registrationsRow(MANY_CALLERS) + ", first " + FIRST_SECONDS + " s";
        List<Start> registry = new ArrayList<>();
        List<Start> peer = new ArrayList<>();
        for (int round = 0; round < testbed.plan().rounds(); round++) {
            RegistryAndEtcdClusters pair = testbed.newPair();
            registry.add(start(testbed, pair.registry(), name));
            peer.add(start(testbed, pair.peer(), name));
        }
        List<PairedComparison> rows = new ArrayList<>();
        rows.add(PairedComparison.ofCost(
                "three empty nodes ready",
                "s",
                registry.stream().map(Start::readySeconds).toList(),
                peer.stream().map(Start::readySeconds).toList()));
        rows.addAll(RepeatedLoadRuns.compare(
                name,
                registry.stream().map(Start::registrations).toList(),
                peer.stream().map(Start::registrations).toList()));
        return rows;
    }

    private static Start start(BenchmarkClusterFactory testbed, BenchmarkedGrpcCluster contender, String name) {
        try (contender;
                var driver = new LoadWorkloadFactory(testbed, contender, new InstanceNameGenerator("service"))) {
            double seconds = contender.startAll();
            testbed.print(String.format(Locale.ROOT, "  %s: ready in %.2f s", contender.name(), seconds));
            return new Start(
                    seconds, driver.registrations(name, MANY_CALLERS).run("", LoadPhases.ofSeconds(0, FIRST_SECONDS)));
        }
    }

    /** Runs the idle benchmark ({@link ComparisonBenchmark#IDLE}). The clusters start one after another and are then sampled concurrently. */
    static List<PairedComparison> idle(BenchmarkClusterFactory testbed) {
        List<RegistryAndEtcdClusters> pairs = Stream.generate(testbed::newPair)
                .limit(Math.min(MAX_IDLE_PAIRS, testbed.plan().rounds()))
                .toList();
        List<CompletableFuture<Double>> registry = new ArrayList<>();
        List<CompletableFuture<Double>> peer = new ArrayList<>();
        for (RegistryAndEtcdClusters pair : pairs) {
            registry.add(startAndObserve(pair.registry()));
            peer.add(startAndObserve(pair.peer()));
        }
        PairedComparison cpu = PairedComparison.ofCost(
                "idle, CPU of a node",
                "%",
                registry.stream().map(CompletableFuture::join).toList(),
                peer.stream().map(CompletableFuture::join).toList());
        return List.of(cpu, FootprintBenchmark.residentMemory(", empty", pairs));
    }

    /** Starts a cluster, and returns the mean CPU usage of its nodes in the idle period, in percent of a core. */
    private static CompletableFuture<Double> startAndObserve(BenchmarkedGrpcCluster contender) {
        CompletableFuture<Long> from =
                CompletableFuture.supplyAsync(contender::cpuMicros, delayedExecutor(IDLE_FROM_SECONDS, SECONDS));
        CompletableFuture<Long> until =
                CompletableFuture.supplyAsync(contender::cpuMicros, delayedExecutor(IDLE_UNTIL_SECONDS, SECONDS));
        contender.startAll();
        long nodeMicros = SECONDS.toMicros(IDLE_UNTIL_SECONDS - IDLE_FROM_SECONDS)
                * contender.ids().size();
        return from.thenCombine(until, (before, after) -> 100.0 * (after - before) / nodeMicros);
    }
}
