package io.serviceregistry.bench.benchmark;

import io.serviceregistry.bench.load.LoadTarget.ReadMode;
import io.serviceregistry.bench.load.Workload;
import picocli.CommandLine.Option;

/** The options that size a {@link Workload}. */
public final class WorkloadOptions {
    @Option(names = "--callers", description = "Maximum number of calls in flight.")
    private int callers;

    @Option(names = "--leases-per-message", description = "Leases per renewal message.")
    private int leasesPerMessage = 1;

    @Option(names = "--consistency", description = "Read consistency, one of: ${COMPLETION-CANDIDATES}.")
    private ReadMode consistency = ReadMode.LINEARIZABLE;

    @Option(names = "--seed", description = "Random seed.")
    private long seed = 1;

    public WorkloadOptions(int callers) {
        this.callers = callers;
    }

    public Workload.Size size(int streams, int services) {
        return new Workload.Size(callers, streams, leasesPerMessage, services, consistency, seed);
    }
}
