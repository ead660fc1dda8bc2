package io.serviceregistry.bench.benchmark.fleet;

import io.serviceregistry.bench.benchmark.compare.BenchmarkedGrpcCluster;
import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.testkit.ServerProcess;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Measures the time since its creation, and the CPU that the generator and the servers have used, across restarts. Not thread-safe. */
final class FleetCpuMeter {
    private final BenchmarkedGrpcCluster cluster;
    private final Map<Long, Long> microsByPid = new HashMap<>();
    private final Map<Long, Long> replicaMicrosByPid = new HashMap<>();
    private final long startNanos = System.nanoTime();
    private final long generatorStartMicros = generatorMicros();
    private final long serverStartMicros;
    private final long replicaStartMicros;

    FleetCpuMeter(BenchmarkedGrpcCluster cluster) {
        this.cluster = cluster;
        serverStartMicros = sampleServers();
        replicaStartMicros = sample(cluster.replicaProcesses(), replicaMicrosByPid);
    }

    /** Returns the total CPU microseconds of the servers. A server that has exited counts with its last sample. */
    long sampleServers() {
        return sample(cluster.processes(), microsByPid);
    }

    double replicaCores() {
        return (sample(cluster.replicaProcesses(), replicaMicrosByPid) - replicaStartMicros) / 1e6 / seconds();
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

    private static long sample(List<ServerProcess> servers, Map<Long, Long> samples) {
        servers.stream()
                .filter(ServerProcess::isAlive)
                .forEach(server -> samples.put(server.pid(), ProcessCpu.micros(server.pid())));
        return samples.values().stream().mapToLong(Long::longValue).sum();
    }

    private static long generatorMicros() {
        return ProcessCpu.micros(ProcessHandle.current().pid());
    }
}
