package io.serviceregistry.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Checks the guarantees of the registry in simulated clusters under injected faults. Run more seeds with {@code -Dseeds=N}, or a single one
 * with {@code -Dseed=X}.
 */
class RegistrySimulation {

    @Test
    void upholdsAllGuaranteesUnderFaults() {
        for (long seed : SimSeeds.forRun(100)) {
            SimSeeds.run(RegistrySimulation.class, seed, SimBug.NONE);
        }
    }

    @Test
    void isDeterministicForASeed() {
        for (long seed = 1; seed <= 5; seed++) {
            SimInvariantChecker first = SimSeeds.run(RegistrySimulation.class, seed, SimBug.NONE);
            SimInvariantChecker second = SimSeeds.run(RegistrySimulation.class, seed, SimBug.NONE);

            assertThat(second).hasToString(first.toString());
        }
    }

    /** Guards the checks of the lock and its counter against passing vacuously. */
    @Test
    void lockHoldersIncrementTheCounterAndAreFencedAfterAPause() {
        List<SimLockChecker> runs = LongStream.rangeClosed(1, 3)
                .mapToObj(seed -> SimSeeds.run(RegistrySimulation.class, seed, SimBug.NONE)
                        .locks())
                .toList();

        assertThat(runs).anyMatch(run -> run.increments() >= 5 && run.fenced() > 0);
        assertThat(runs).anyMatch(run -> run.takenAway() > 0);
    }
}
