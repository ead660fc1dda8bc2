package io.serviceregistry.bench.peer;

import static io.serviceregistry.bench.peer.Driver.MANY_CALLERS;

import io.serviceregistry.bench.load.InstanceNames;
import io.serviceregistry.bench.load.Target.Freshness;
import io.serviceregistry.bench.report.Comparison;
import io.serviceregistry.bench.report.Comparison.Better;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The benchmarks that apply the same load alternately to warmed-up clusters of the registry and etcd. */
final class Loads {
    private static final int MESSAGES_PER_STREAM = 16;
    private static final int LEASES_PER_BATCH = 100;

    private Loads() {}

    /**
     * Warms up the load generator on throwaway clusters. Otherwise its JIT compilation would slow down the system that is measured first.
     * Returns no rows.
     */
    static List<Comparison> warmUpGenerator(Testbed testbed) {
        double seconds = testbed.plan().firstWarmUpSeconds();
        for (Contender contender : testbed.startPair().both()) {
            try (Driver driver = new Driver(testbed, contender)) {
                driver.mixed().warmUp(seconds);
                driver.registrations(ofRegistrations(MANY_CALLERS), MANY_CALLERS)
                        .warmUp(seconds);
            }
        }
        return List.of();
    }

    /** Runs the registration benchmark ({@link Measure#REGISTRATIONS}). */
    static List<Comparison> registrations(Testbed testbed) {
        Plan plan = testbed.plan();
        Pair pair = testbed.startPair();
        List<Comparison> rows = new ArrayList<>();
        try (Driver ours = new Driver(testbed, pair.registry());
                Driver theirs = new Driver(testbed, pair.peer())) {
            List<Series> mixed = List.of(ours.mixed(), theirs.mixed());
            double half = plan.mixedLoadSeconds() / 2;
            String warm = ofRegistrations(MANY_CALLERS);
            for (String name : List.of(warm + ", after %.0f s of mixed load".formatted(half), warm)) {
                mixed.forEach(series -> series.warmUp(half));
                rows.addAll(compare(plan, 0, ours, theirs, driver -> driver.registrations(name, MANY_CALLERS)));
            }
            List.of(ours, theirs).forEach(driver -> driver.populate(Driver.INSTANCES - MANY_CALLERS));
            rows.add(Footprint.residentMemory(" after the load", List.of(pair)));
            rows.addAll(compare(plan, 0, ours, theirs, driver -> driver.registrations(ofRegistrations(64), 64)));
            // A single caller uses code paths that the batched loads have not warmed up.
            rows.addAll(compare(
                    plan,
                    plan.firstWarmUpSeconds(),
                    ours,
                    theirs,
                    driver -> driver.sequentialRegistrations(ofRegistrations(1))));
            if (plan.further()) {
                rows.addAll(besideZooKeeper(
                        testbed, ours, driver -> driver.registrations(warm + " (beside ZooKeeper)", MANY_CALLERS)));
                rows.add(new Outages(pair, plan).firstAnswers());
            }
        }
        rows.add(Footprint.restarts(pair, plan, Driver.INSTANCES));
        return rows;
    }

    /**
     * Runs the renewal benchmark ({@link Measure#RENEWALS}) on 256 streams. Each stream has either 16 messages of one lease or one message
     * of 100 leases in flight. The registry commits renewals to a quorum once per tick, whereas etcd's leader renews leases only in memory.
     */
    static List<Comparison> renewals(Testbed testbed) {
        Pair pair = testbed.startPair();
        try (Driver ours = new Driver(testbed, pair.registry());
                Driver theirs = new Driver(testbed, pair.peer())) {
            int messages = MANY_CALLERS * MESSAGES_PER_STREAM;
            String name = "renewals, 1 a message";
            long[] leases = ours.leases(MANY_CALLERS * LEASES_PER_BATCH);
            Series single = ours.renewals(name, leases, messages, 1);
            Series batched = ours.renewals("renewals, 100 a message", leases, MANY_CALLERS, LEASES_PER_BATCH);
            Series peer = theirs.renewals(name, theirs.leases(messages), messages, 1);
            Series.warmUpAndMeasure(testbed.plan(), List.of(single, peer, batched));
            List<Comparison> rows = new ArrayList<>(single.beside(peer));
            rows.addAll(batched.beside(peer));
            return rows;
        }
    }

    /** Runs the lookup benchmark ({@link Measure#DISCOVERY}). */
    static List<Comparison> discovery(Testbed testbed) {
        Plan plan = testbed.plan();
        Pair pair = testbed.startPair();
        try (Driver ours = new Driver(testbed, pair.registry());
                Driver theirs = new Driver(testbed, pair.peer())) {
            List.of(ours, theirs).forEach(Driver::populateForLookups);
            Series linearizable = ours.lookups("linearizable discover", Freshness.LINEARIZABLE);
            Series peerLinearizable = theirs.lookups("linearizable discover", Freshness.LINEARIZABLE);
            Series local = ours.lookups("local discover", Freshness.LOCAL);
            Series peerLocal = theirs.lookups("local discover", Freshness.LOCAL);
            Series.warmUpAndMeasure(plan, List.of(linearizable, peerLinearizable, local, peerLocal));
            List<Comparison> rows = new ArrayList<>(linearizable.beside(peerLinearizable));
            rows.addAll(local.beside(peerLocal));
            rows.add(new Comparison(
                    "CPU of a linearizable / a local discover",
                    "x",
                    Better.LESS,
                    linearizable.cpuDividedBy(local),
                    peerLinearizable.cpuDividedBy(peerLocal)));
            if (plan.further()) {
                try (Echo echo = Echo.of(testbed, pair.registry(), ours.anyService());
                        Driver echoed = new Driver(testbed, echo)) {
                    rows.addAll(compare(
                            plan,
                            plan.firstWarmUpSeconds(),
                            ours,
                            echoed,
                            driver -> driver.lookups("local discover (beside an echo)", Freshness.LOCAL)));
                }
                rows.addAll(besideZooKeeper(
                        testbed,
                        ours,
                        driver -> driver.lookups("linearizable discover (beside ZooKeeper)", Freshness.LINEARIZABLE)));
            }
            return rows;
        }
    }

    private static List<Comparison> besideZooKeeper(Testbed testbed, Driver ours, Function<Driver, Series> load) {
        if (!Files.exists(ZooKeepers.PROGRAM)) {
            testbed.say("  ZooKeeper: SKIPPED, there is no " + ZooKeepers.PROGRAM + " (Debian: libzookeeper-java)");
            return List.of();
        }
        try (ZooKeepers servers = ZooKeepers.start(testbed);
                Driver theirs = new Driver(testbed, servers, new InstanceNames("service"))) {
            theirs.populateForLookups();
            return compare(testbed.plan(), testbed.plan().firstWarmUpSeconds(), ours, theirs, load);
        }
    }

    private static List<Comparison> compare(
            Plan plan, double warmUpSeconds, Driver ours, Driver theirs, Function<Driver, Series> load) {
        List<Series> both = List.of(load.apply(ours), load.apply(theirs));
        both.forEach(series -> series.warmUp(warmUpSeconds));
        Series.inTurn(plan, both);
        return both.get(0).beside(both.get(1));
    }

    static String ofRegistrations(int callers) {
        return "registrations, " + callers + (callers == 1 ? " caller" : " callers");
    }
}
