package io.serviceregistry.bench.benchmark.compare;

import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.bench.load.LoadTarget.ReadMode;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.load.Workload;
import io.serviceregistry.bench.report.PairedComparison;
import java.util.List;
import java.util.function.Function;

/** Holds the connections to one benchmarked system and creates the loads that use them. Every system gets the same loads. */
final class LoadWorkloadFactory implements AutoCloseable {
    static final int MANY_CALLERS = 256;

    /**
     * Maximum number of distinct instances in long-running loads, so that a faster system does not accumulate more data than a slower one.
     */
    static final int INSTANCES = 16_000;

    private static final int SERVICES = 100;
    private static final int STREAMS = 256;

    private final BenchmarkClusterFactory testbed;
    private final BenchmarkedCluster servers;
    private final LoadTarget target;
    private final InstanceNameGenerator names;

    /** Creates a factory whose loads re-register existing instances, with a new lease and address, once {@link #INSTANCES} exist. */
    LoadWorkloadFactory(BenchmarkClusterFactory testbed, BenchmarkedCluster servers) {
        // The mixed load registers one additional instance per caller for its renewals.
        this(testbed, servers, new InstanceNameGenerator("service", INSTANCES - MANY_CALLERS));
    }

    LoadWorkloadFactory(BenchmarkClusterFactory testbed, BenchmarkedCluster servers, InstanceNameGenerator names) {
        this.testbed = testbed;
        this.servers = servers;
        this.target = servers.target(testbed.plan().seed());
        this.names = names;
    }

    /** Registers instances until the total number of registrations has reached {@code count}. */
    void populate(int count) {
        target.preload(names, (int) Math.max(0, count - names.count()));
    }

    /** Registers the services that {@link #lookups} reads. */
    void populateForLookups() {
        populate(SERVICES * InstanceNameGenerator.PER_SERVICE);
    }

    /** Returns the name of a service that {@link #lookups} reads. */
    String anyService() {
        return names.service(0);
    }

    RepeatedLoadRuns registrations(String name, int callers) {
        return series(name, Workload.REGISTER, size(callers, 1, ReadMode.LINEARIZABLE), new long[0]);
    }

    /**
     * Returns a registration load with one caller that uses the three nodes round-robin, so that the result does not depend on which node
     * is the leader.
     */
    RepeatedLoadRuns sequentialRegistrations(String name) {
        List<SimulatedLoadClient> nodes =
                Workload.REGISTER.callers(target, size(3, 1, ReadMode.LINEARIZABLE), names, new long[0]);
        return new RepeatedLoadRuns(testbed, servers, name, List.of(SimulatedLoadClient.inTurn(nodes)));
    }

    /** Returns a load that looks up random services out of 100, each with ten instances. */
    RepeatedLoadRuns lookups(String name, ReadMode freshness) {
        return series(name, Workload.DISCOVER, size(MANY_CALLERS, 1, freshness), new long[0]);
    }

    /** Registers instances that no other load replaces, and returns their lease ids. */
    long[] leases(int count) {
        return target.preload(new InstanceNameGenerator("renewed"), count);
    }

    /** Returns a renewal load on 256 streams, with a total of {@code messages} messages in flight. */
    RepeatedLoadRuns renewals(String name, long[] leases, int messages, int leasesPerMessage) {
        return series(name, Workload.RENEW, size(messages, leasesPerMessage, ReadMode.LINEARIZABLE), leases);
    }

    RepeatedLoadRuns mixed() {
        populateForLookups();
        return series("mixed load", Workload.MIXED, size(MANY_CALLERS, 1, ReadMode.LINEARIZABLE), leases(MANY_CALLERS));
    }

    private RepeatedLoadRuns series(String name, Workload workload, Workload.Size size, long[] leases) {
        return new RepeatedLoadRuns(testbed, servers, name, workload.callers(target, size, names, leases));
    }

    private Workload.Size size(int callers, int leasesPerMessage, ReadMode freshness) {
        long seed = testbed.plan().seed();
        return new Workload.Size(callers, STREAMS, leasesPerMessage, SERVICES, freshness, seed);
    }

    /** Warms up the same load on this system and on a peer, measures both in interleaved rounds, and compares them. */
    List<PairedComparison> compareWith(
            LoadWorkloadFactory peer, double warmUpSeconds, Function<LoadWorkloadFactory, RepeatedLoadRuns> load) {
        List<RepeatedLoadRuns> both = List.of(load.apply(this), load.apply(peer));
        RepeatedLoadRuns.measure(testbed.plan(), warmUpSeconds, both);
        return both.get(0).compareWith(both.get(1));
    }

    @Override
    public void close() {
        target.close();
    }
}
