package io.serviceregistry.bench.peer;

import io.serviceregistry.bench.report.Comparison;
import java.util.List;
import java.util.function.Function;

/** The comparisons that can be selected. Each starts its own clusters. All but {@link #CONSUL} need etcd. */
enum Measure {
    /** CPU usage from 15 to 35 s after the start, and the memory of empty nodes. */
    IDLE(NewClusters::idle),
    /** The time until three empty nodes are ready, and registrations in the 6 s after that. */
    STARTUP(NewClusters::startup),
    /** Registrations by 256, 64 and 1 callers after a mixed load; memory and restart time after that load. */
    REGISTRATIONS(Loads::registrations),
    /** Linearizable and local lookups of the ten instances of a service, by 256 callers. */
    DISCOVERY(Loads::discovery),
    /** Memory and restart time of a node that holds many instances. */
    FOOTPRINT(Footprint::run),
    /** Renewals of 1 and of 100 leases in each message, beside etcd's keep-alives. */
    RENEWALS(Loads::renewals),
    /** How long a writer is blocked when the leader is killed. */
    OUTAGE(testbed -> new Outages(testbed.startPair(), testbed.plan()).run()),
    /** Registrations, consistent lookups and stale lookups beside three Consul servers. */
    CONSUL(ConsulLoads::run);

    private final Function<Testbed, List<Comparison>> run;

    Measure(Function<Testbed, List<Comparison>> run) {
        this.run = run;
    }

    List<Comparison> run(Testbed testbed) {
        return run.apply(testbed);
    }
}
