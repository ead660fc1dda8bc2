package io.serviceregistry.node.sim;

import io.serviceregistry.node.testkit.SeedCount;
import java.util.stream.LongStream;

/** Selects the seeds of a simulation and runs them, adding the command that reproduces a failure to its message. */
final class SimSeeds {
    private SimSeeds() {}

    /** Returns fixed seeds starting at 1, so that two builds of one commit have the same result. */
    static long[] forRun(int count) {
        Long only = Long.getLong("seed");
        return only != null
                ? new long[] {only}
                : LongStream.rangeClosed(1, SeedCount.of(count)).toArray();
    }

    /** Runs the simulation for one seed. A failure message includes the seed. */
    static SimInvariantChecker run(Class<?> simulation, long seed, SimBug bug) {
        return run(simulation, seed, new SimCluster(seed, bug));
    }

    /**
     * Runs one seed with a corrupted node. Returns the number of log entries until detection, or a negative number if it was not detected.
     */
    static long runWithCorruption(Class<?> simulation, long seed) {
        SimCluster cluster = SimCluster.withCorruption(seed);
        run(simulation, seed, cluster);
        return cluster.corruption().entriesToDetect();
    }

    static SimInvariantChecker run(Class<?> simulation, long seed, SimCluster cluster) {
        try {
            return cluster.run();
        } catch (AssertionError | RuntimeException failure) {
            throw new AssertionError(
                    "seed " + seed + ": " + failure.getMessage() + "; to see it again: mvn test -pl registry-node -am"
                            + " -Dsurefire.failIfNoSpecifiedTests=false -Dtest=" + simulation.getSimpleName()
                            + " -Dseed=" + seed,
                    failure);
        }
    }
}
