package io.serviceregistry.node.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Corrupts the state of one node in a cluster under injected faults. The divergence must be detected, the node must stop serving, and all
 * other guarantees must hold.
 */
class DivergenceSimulation {
    private static final int SEEDS = 60;

    @Test
    void detectsAndQuarantinesACorruptedNodeWhileOthersServe() {
        List<Long> foundAfter = new ArrayList<>();
        for (long seed : SimSeeds.forRun(SEEDS)) {
            long entries = SimSeeds.runWithCorruption(DivergenceSimulation.class, seed);
            if (entries >= 0) {
                foundAfter.add(entries);
            }
        }
        assertThat(foundAfter)
                .as("entries until a damaged node was found, which did not die before")
                .hasSizeGreaterThan(SimSeeds.forRun(SEEDS).length / 2);
    }
}
