package io.serviceregistry.bench.benchmark.scaling;

import java.util.function.Supplier;

/**
 * One row of the benchmark.
 *
 * @param repeatable false if only the first measurement at each size is meaningful, as with a cold cache
 * @param measure runs the operation on the registry at its current size
 */
record ScalingOperation(String name, Unit unit, boolean repeatable, Supplier<Sample> measure) {
    /** The unit of a cost. */
    enum Unit {
        CPU_PER_CALL("ms CPU", 0.1),
        /** The kernel counts the CPU time of a process in steps of 10 ms. */
        CPU_ONCE("ms CPU", 50),
        CPU_PER_SECOND("ms CPU/s", 20),
        /** A single wait may include a garbage collection. */
        WAIT("ms wait", 250),
        KILOBYTES("kB", 1);

        final String label;

        /** A cost below this is noise, and counts as this much. */
        final double floor;

        Unit(String label, double floor) {
            this.label = label;
            this.floor = floor;
        }
    }

    /**
     * One measurement.
     *
     * @param resultBytes the size of the uncompressed result, or 0 if it does not depend on the size of the registry
     * @param rejected the number of requests that failed
     */
    record Sample(double cost, long resultBytes, int rejected) {
        Sample(double cost, long resultBytes) {
            this(cost, resultBytes, 0);
        }
    }
}
