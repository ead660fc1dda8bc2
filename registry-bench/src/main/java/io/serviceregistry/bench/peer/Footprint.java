package io.serviceregistry.bench.peer;

import io.serviceregistry.bench.cluster.Jcmd;
import io.serviceregistry.bench.load.InstanceNames;
import io.serviceregistry.bench.report.Comparison;
import io.serviceregistry.bench.report.Comparison.Better;
import io.serviceregistry.testkit.ServerProcess;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Measures the memory usage of nodes, and the time from the restart of a killed follower until it serves a linearizable read. */
final class Footprint {
    private static final double MEBI = 1 << 20;

    private Footprint() {}

    /** Runs the memory and restart benchmark ({@link Measure#FOOTPRINT}). */
    static List<Comparison> run(Testbed testbed) {
        Pair pair = testbed.startPair();
        int instances = testbed.plan().instances();
        List<List<Double>> resident = new ArrayList<>();
        for (Contender contender : pair.both()) {
            testbed.say("  registering %,d instances with %s".formatted(instances, contender.name()));
            try (Driver driver = new Driver(testbed, contender, new InstanceNames("footprint"))) {
                driver.populate(instances);
            }
            // Measure now, so that the first system does not get more time to release memory than the second.
            contender.awaitQuiet();
            resident.add(sizes(Stream.of(contender), ServerProcess::residentBytes));
        }
        Path javaHome = testbed.java().javaHome();
        List<Double> heap =
                sizes(Stream.of(pair.registry()), process -> new Jcmd(javaHome, process.pid()).heapBytesInUse());
        String at = at(instances);
        return List.of(
                new Comparison("resident memory" + at, "MiB", Better.LESS, resident.get(0), resident.get(1)),
                new Comparison(
                        "heap after a collection" + at + " (etcd: resident)",
                        "MiB",
                        Better.LESS,
                        heap,
                        resident.get(1)),
                restarts(pair, testbed.plan(), instances));
    }

    /** Compares the current resident memory of the nodes. */
    static Comparison residentMemory(String condition, List<Pair> pairs) {
        return new Comparison(
                "resident memory" + condition,
                "MiB",
                Better.LESS,
                sizes(pairs.stream().map(Pair::registry), ServerProcess::residentBytes),
                sizes(pairs.stream().map(Pair::peer), ServerProcess::residentBytes));
    }

    /** Returns the memory size of each node in MiB, in ascending order, so that a comparison pairs the nodes by rank. */
    private static List<Double> sizes(Stream<Contender> clusters, ToLongFunction<ServerProcess> bytes) {
        return clusters.flatMap(cluster -> cluster.processes().stream())
                .map(process -> bytes.applyAsLong(process) / MEBI)
                .sorted()
                .toList();
    }

    /** Kills and restarts followers, alternating between the two systems, and compares the restart times. */
    static Comparison restarts(Pair pair, Plan plan, int instances) {
        List<Double> registry = new ArrayList<>();
        List<Double> peer = new ArrayList<>();
        for (int restart = 0; restart < plan.restarts(); restart++) {
            registry.add(restartSeconds(pair, pair.registry(), restart));
            peer.add(restartSeconds(pair, pair.peer(), restart));
        }
        return new Comparison("restart" + at(instances), "s", Better.LESS, registry, peer);
    }

    private static double restartSeconds(Pair pair, Contender contender, int number) {
        List<String> followers = new ArrayList<>(contender.ids());
        followers.remove(new Probe(contender).leader());
        String follower = followers.get(number % followers.size());
        contender.process(follower).kill();
        double seconds = contender.startAndAwait(List.of(follower));
        pair.say().accept("  %s: restart of %s in %.2f s".formatted(contender.name(), follower, seconds));
        contender.awaitQuiet();
        return seconds;
    }

    private static String at(int instances) {
        return " at %,d instances".formatted(instances);
    }
}
