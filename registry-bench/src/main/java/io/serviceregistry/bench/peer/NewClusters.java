package io.serviceregistry.bench.peer;

import static io.serviceregistry.bench.peer.Driver.MANY_CALLERS;
import static java.util.concurrent.CompletableFuture.delayedExecutor;
import static java.util.concurrent.TimeUnit.SECONDS;

import io.serviceregistry.bench.load.InstanceNames;
import io.serviceregistry.bench.load.Phases;
import io.serviceregistry.bench.report.Comparison;
import io.serviceregistry.bench.report.Comparison.Better;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The startup and idle benchmarks, which measure the first seconds of a cluster. Each pair of samples comes from a new pair of clusters.
 */
final class NewClusters {
    private static final int FIRST_SECONDS = 6;
    private static final int IDLE_FROM_SECONDS = 15;
    private static final int IDLE_UNTIL_SECONDS = 35;

    /** Maximum number of cluster pairs in the idle benchmark; low enough that all have started before the first is sampled. */
    private static final int MAX_IDLE_PAIRS = 3;

    private NewClusters() {}

    private record Start(double readySeconds, Series.Run registrations) {}

    /** Runs the startup benchmark ({@link Measure#STARTUP}), with only one cluster running at a time. */
    static List<Comparison> startup(Testbed testbed) {
        String name = Loads.ofRegistrations(MANY_CALLERS) + ", first " + FIRST_SECONDS + " s";
        List<Start> registry = new ArrayList<>();
        List<Start> peer = new ArrayList<>();
        for (int round = 0; round < testbed.plan().rounds(); round++) {
            Pair pair = testbed.newPair();
            registry.add(start(testbed, pair.registry(), name));
            peer.add(start(testbed, pair.peer(), name));
        }
        List<Comparison> rows = new ArrayList<>();
        rows.add(new Comparison(
                "three empty nodes ready",
                "s",
                Better.LESS,
                registry.stream().map(Start::readySeconds).toList(),
                peer.stream().map(Start::readySeconds).toList()));
        rows.addAll(Series.compare(
                name,
                registry.stream().map(Start::registrations).toList(),
                peer.stream().map(Start::registrations).toList()));
        return rows;
    }

    private static Start start(Testbed testbed, Contender contender, String name) {
        try (contender;
                Driver driver = new Driver(testbed, contender, new InstanceNames("service"))) {
            double seconds = contender.startAll();
            testbed.say("  %s: ready in %.2f s".formatted(contender.name(), seconds));
            return new Start(
                    seconds, driver.registrations(name, MANY_CALLERS).run("", Phases.ofSeconds(0, FIRST_SECONDS)));
        }
    }

    /** Runs the idle benchmark ({@link Measure#IDLE}). The clusters start one after another and are then sampled concurrently. */
    static List<Comparison> idle(Testbed testbed) {
        List<Pair> pairs = Stream.generate(testbed::newPair)
                .limit(Math.min(MAX_IDLE_PAIRS, testbed.plan().rounds()))
                .toList();
        List<CompletableFuture<Double>> registry = new ArrayList<>();
        List<CompletableFuture<Double>> peer = new ArrayList<>();
        for (Pair pair : pairs) {
            registry.add(startAndObserve(pair.registry()));
            peer.add(startAndObserve(pair.peer()));
        }
        Comparison cpu = new Comparison(
                "idle, CPU of a node",
                "%",
                Better.LESS,
                registry.stream().map(CompletableFuture::join).toList(),
                peer.stream().map(CompletableFuture::join).toList());
        return List.of(cpu, Footprint.residentMemory(", empty", pairs));
    }

    /** Starts a cluster, and returns the mean CPU usage of its nodes in the idle period, in percent of a core. */
    private static CompletableFuture<Double> startAndObserve(Contender contender) {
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
