package io.serviceregistry.bench.peer;

import io.serviceregistry.bench.report.Comparison;
import java.util.List;
import java.util.function.Function;

/** The benchmarks that {@code registry-bench compare} can run. Each starts its own clusters. All but {@link #CONSUL} need etcd. */
enum Measure {
    /** Measures the CPU usage of empty nodes from 15 to 35 s after their start, and their memory. */
    IDLE(NewClusters::idle),
    /** Measures the time until three empty nodes are ready, and the registration throughput in the following 6 s. */
    STARTUP(NewClusters::startup),
    /** Measures registrations by 256, 64 and 1 callers after a mixed load, and the memory and restart time after that load. */
    REGISTRATIONS(Loads::registrations),
    /** Measures linearizable and local lookups of services with ten instances, by 256 callers. */
    DISCOVERY(Loads::discovery),
    /** Measures the memory and restart time of a node that stores many instances. */
    FOOTPRINT(Footprint::run),
    /** Measures renewals with 1 and with 100 leases per message, compared with etcd's keep-alives. */
    RENEWALS(Loads::renewals),
    /** Measures how long a writer is blocked after the leader is killed. */
    OUTAGE(testbed -> new Outages(testbed.startPair(), testbed.plan()).run()),
    /** Measures registrations, consistent lookups and stale lookups, compared with three Consul servers. */
    CONSUL(ConsulLoads::run);

    private final Function<Testbed, List<Comparison>> run;

    Measure(Function<Testbed, List<Comparison>> run) {
        this.run = run;
    }

    List<Comparison> run(Testbed testbed) {
        return run.apply(testbed);
    }
}
