package io.serviceregistry.bench.peer;

import io.serviceregistry.bench.load.Caller;
import io.serviceregistry.bench.load.InstanceNames;
import io.serviceregistry.bench.load.Population;
import io.serviceregistry.bench.load.Target;
import io.serviceregistry.bench.load.Target.Freshness;
import io.serviceregistry.bench.load.Workload;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Holds the connections to one benchmarked system and creates the loads that use them. Every system gets the same loads. */
final class Driver implements AutoCloseable {
    static final int MANY_CALLERS = 256;

    /**
     * Maximum number of distinct instances in long-running loads, so that a faster system does not accumulate more data than a slower one.
     */
    static final int INSTANCES = 16_000;

    private static final int SERVICES = 100;
    private static final int STREAMS = 256;

    private final Testbed testbed;
    private final Servers servers;
    private final Target target;
    private final InstanceNames names;

    /** Creates a factory whose loads re-register existing instances, with a new lease and address, once {@link #INSTANCES} exist. */
    Driver(Testbed testbed, Servers servers) {
        // The mixed load registers one additional instance per caller for its renewals.
        this(testbed, servers, new InstanceNames("service", INSTANCES - MANY_CALLERS));
    }

    Driver(Testbed testbed, Servers servers, InstanceNames names) {
        this.testbed = testbed;
        this.servers = servers;
        this.target = servers.target(testbed.plan().seed());
        this.names = names;
    }

    /** Registers instances until the total number of registrations has reached {@code count}. */
    void populate(int count) {
        Population.register(target, names, (int) Math.max(0, count - names.count()));
    }

    /** Registers the services that {@link #lookups} reads. */
    void populateForLookups() {
        populate(SERVICES * InstanceNames.PER_SERVICE);
    }

    /** Returns the name of a service that {@link #lookups} reads. */
    String anyService() {
        return names.service(0);
    }

    Series registrations(String name, int callers) {
        return series(name, Workload.REGISTER, size(callers, 1, Freshness.LINEARIZABLE), new long[0]);
    }

    /**
     * Returns a registration load with one caller that uses the three nodes round-robin, so that the result does not depend on which node
     * is the leader.
     */
    Series sequentialRegistrations(String name) {
        List<Caller> nodes = Workload.REGISTER.callers(target, size(3, 1, Freshness.LINEARIZABLE), names, new long[0]);
        AtomicInteger calls = new AtomicInteger();
        Caller caller =
                completion -> nodes.get(calls.getAndIncrement() % nodes.size()).call(completion);
        return new Series(testbed, servers, name, List.of(caller));
    }

    /** Returns a load that looks up random services out of 100, each with ten instances. */
    Series lookups(String name, Freshness freshness) {
        return series(name, Workload.DISCOVER, size(MANY_CALLERS, 1, freshness), new long[0]);
    }

    /** Registers instances that no other load replaces, and returns their lease ids. */
    long[] leases(int count) {
        return Population.register(target, new InstanceNames("renewed"), count);
    }

    /** Returns a renewal load on 256 streams, with a total of {@code messages} messages in flight. */
    Series renewals(String name, long[] leases, int messages, int leasesPerMessage) {
        return series(name, Workload.RENEW, size(messages, leasesPerMessage, Freshness.LINEARIZABLE), leases);
    }

    Series mixed() {
        populateForLookups();
        return series(
                "mixed load", Workload.MIXED, size(MANY_CALLERS, 1, Freshness.LINEARIZABLE), leases(MANY_CALLERS));
    }

    private Series series(String name, Workload workload, Workload.Size size, long[] leases) {
        return new Series(testbed, servers, name, workload.callers(target, size, names, leases));
    }

    private Workload.Size size(int callers, int leasesPerMessage, Freshness freshness) {
        return new Workload.Size(
                callers,
                STREAMS,
                leasesPerMessage,
                SERVICES,
                freshness,
                testbed.plan().seed());
    }

    @Override
    public void close() {
        target.close();
    }
}
