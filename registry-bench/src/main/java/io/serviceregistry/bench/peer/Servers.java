package io.serviceregistry.bench.peer;

import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.load.Target;
import io.serviceregistry.testkit.ServerProcess;
import java.util.List;

/** Three processes that take load. */
interface Servers extends AutoCloseable {
    /** Their name in tables. */
    String name();

    /** Those that run now. */
    List<ServerProcess> processes();

    /** Callers of them, whose leases have a long TTL: what is compared is not expiry. */
    Target target(long seed);

    /** The processor time of all so far. */
    default long cpuMicros() {
        return processes().stream()
                .mapToLong(process -> ProcessCpu.micros(process.pid()))
                .sum();
    }

    /** Kills what runs. */
    @Override
    default void close() {
        ServerProcess.killAll(processes());
    }
}
