package io.serviceregistry.bench.benchmark.fleet;

import io.serviceregistry.bench.benchmark.compare.BenchmarkedCluster;
import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.testkit.ServerProcess;
import java.util.HashMap;
import java.util.Map;

/** Measures the time since its creation, and the CPU that the generator and the servers have used, across restarts. Not thread-safe. */
final class FleetCpuMeter {
    private final BenchmarkedCluster cluster;
    private final Map<Long, Long> microsByPid = new HashMap<>();
    private final long startNanos = System.nanoTime();
    private final long generatorStartMicros = generatorMicros();
    private final long serverStartMicros;

    FleetCpuMeter(BenchmarkedCluster cluster) {
        this.cluster = cluster;
        serverStartMicros = sampleServers();
    }

    /** Returns the total CPU microseconds of the servers. A server that has exited counts with its last sample. */
    long sampleServers() {
        cluster.processes().stream()
                .filter(ServerProcess::isAlive)
                .forEach(server -> microsByPid.put(server.pid(), ProcessCpu.micros(server.pid())));
        return microsByPid.values().stream().mapToLong(Long::longValue).sum();
    }

    double seconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    FleetPhaseResult.CpuUse read() {
        double elapsed = seconds();
        double servers = (sampleServers() - serverStartMicros) / 1e6;
        double generator = (generatorMicros() - generatorStartMicros) / 1e6;
        return new FleetPhaseResult.CpuUse(servers / elapsed, generator / elapsed, servers, generator);
    }

    private static long generatorMicros() {
        return ProcessCpu.micros(ProcessHandle.current().pid());
    }
}
