package io.serviceregistry.bench.peer;

import io.serviceregistry.bench.cluster.ProcessCpu;
import io.serviceregistry.bench.load.Target;
import io.serviceregistry.testkit.ServerProcess;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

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

    /**
     * Waits up to a second until these servers use less than a fifth of a core. Work that follows a load, such as compilation or a
     * snapshot, would otherwise slow down the system that is measured next.
     */
    default void awaitQuiet() {
        long intervalMicros = 125_000;
        for (int i = 0; i < 8; i++) {
            long before = cpuMicros();
            LockSupport.parkNanos(intervalMicros * 1_000);
            if (cpuMicros() - before < intervalMicros / 5) {
                return;
            }
        }
    }

    /** Kills what runs. */
    @Override
    default void close() {
        ServerProcess.killAll(processes());
    }
}
