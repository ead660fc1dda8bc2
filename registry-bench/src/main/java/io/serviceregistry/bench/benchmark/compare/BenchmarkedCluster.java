package io.serviceregistry.bench.benchmark.compare;

import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.testkit.ServerProcess;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** A cluster of three server processes that a comparison puts under load. */
public interface BenchmarkedCluster extends AutoCloseable {
    /** Connections to each node; enough that a single connection is not the bottleneck. */
    int CONNECTIONS_PER_NODE = 2;

    /** Lease TTL; longer than any benchmark, so that no lease expires. */
    Duration TTL = Duration.ofHours(1);

    String name();

    /** Returns the most recently started process of each server. */
    List<ServerProcess> processes();

    /** Returns a new load target for this cluster. Its leases have a long TTL, because expiry is not part of the comparison. */
    LoadTarget target(long seed);

    /** Returns the total CPU time that the processes have used so far. */
    default long cpuMicros() {
        return Arrays.stream(ProcessCpu.micros(processes())).sum();
    }

    /**
     * Waits up to a second until these servers use less than a fifth of a core. Work that follows a load, such as compilation or a
     * snapshot, would otherwise slow down the system that is measured next.
     */
    default void awaitIdle() {
        long intervalMicros = 125_000;
        for (int i = 0; i < 8; i++) {
            long before = cpuMicros();
            LockSupport.parkNanos(intervalMicros * 1_000);
            if (cpuMicros() - before < intervalMicros / 5) {
                return;
            }
        }
    }

    @Override
    default void close() {
        ServerProcess.killAll(processes());
    }
}
