package io.serviceregistry.node.sim;

import org.junit.jupiter.api.Test;

/** Checks the guarantees of {@link RegistrySimulation} for clients that reach only read replicas, under faults of replicas and voters. */
class ReplicaSimulation {

    @Test
    void upholdsAllGuaranteesUnderFaults() {
        for (long seed : SimSeeds.forRun(40)) {
            SimSeeds.run(ReplicaSimulation.class, seed, SimCluster.withReplicas(seed, SimBug.NONE));
        }
    }

    @Test
    void restartingVotersWaitFiveMinutesInAllForLostReplicas() {
        for (long seed : SimSeeds.forRun(5)) {
            SimSeeds.run(ReplicaSimulation.class, seed, SimCluster.withLostReplicas(seed));
        }
    }
}
