package io.serviceregistry.bench.benchmark.compare;

import io.serviceregistry.bench.report.PairedComparison;
import java.util.List;
import java.util.function.Function;

/** The benchmarks that {@code registry-bench compare} can run. Each starts its own clusters. All but {@link #CONSUL} need etcd. */
enum ComparisonBenchmark {
    /** Measures the CPU usage of empty nodes from 15 to 35 s after their start, and their memory. */
    IDLE(ColdStartBenchmarks::idle),
    /** Measures the time until three empty nodes are ready, and the registration throughput in the following 6 s. */
    STARTUP(ColdStartBenchmarks::startup),
    /** Measures registrations, lookups and key writes after minutes of load, and memory after sustained writes. */
    STEADY(SteadyStateBenchmark::plaintext),
    /** Measures the same throughput with TLS and access control in the registry. etcd still has neither. */
    SECURE(SteadyStateBenchmark::secure),
    /** Measures registrations by 256, 64 and 1 callers after a mixed load, and the memory and restart time after that load. */
    REGISTRATIONS(ThroughputBenchmarks::registrations),
    /** Measures linearizable and local lookups of services with ten instances, by 256 callers. */
    DISCOVERY(ThroughputBenchmarks::discovery),
    /** Measures the memory and restart time of a node that stores many instances. */
    FOOTPRINT(FootprintBenchmark::run),
    /** Measures the restart of all nodes after a long history of renewals and registrations. */
    AGED(testbed -> new AgedRestartBenchmark(testbed).run()),
    /** Measures the restart time of a follower that has missed 10,000 writes. */
    CATCHUP(CatchUpBenchmark::run),
    /** Measures renewals with 1 and with 100 leases per message, compared with etcd's keep-alives. */
    RENEWALS(ThroughputBenchmarks::renewals),
    /** Measures how long a writer is blocked after the leader is killed. */
    OUTAGE(testbed -> new FailoverBenchmark(testbed.startPair(), testbed.plan()).run()),
    /** Measures registrations, consistent lookups and stale lookups, compared with three Consul servers. */
    CONSUL(ConsulBenchmark::run),
    /** Measures lock hand-overs and key writes, compared with etcd and Consul. */
    LOCKS(LockAndKeyBenchmark::run);

    private final Function<BenchmarkClusterFactory, List<PairedComparison>> run;

    ComparisonBenchmark(Function<BenchmarkClusterFactory, List<PairedComparison>> run) {
        this.run = run;
    }

    /** Returns false if the benchmark warms up every load before it measures it, and shares no load with the generator's warm-up. */
    boolean needsWarmGenerator() {
        return this != AGED && this != CATCHUP && this != CONSUL && this != LOCKS && this != STEADY && this != SECURE;
    }

    List<PairedComparison> run(BenchmarkClusterFactory testbed) {
        return run.apply(testbed);
    }
}
