package io.serviceregistry.node.outcome;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.outcome.OutcomeReport.Situation;
import io.serviceregistry.node.testkit.SeedCount;
import io.serviceregistry.node.testkit.SeededProperty;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.LongConsumer;
import org.junit.jupiter.api.Test;

/**
 * Checks what callers and operators observe when failures, shares, drains, quotas and failover combine. Unlike the reference model, it repeats
 * none of the registry's rules: it only knows which processes are really alive, and which ones an operator has excluded.
 */
class OutcomeSimulation {
    private static final int SEEDS = 100;

    /** The number of seeds within which each situation, and each known fault, must occur. */
    private static final int MAX_SEARCHED_SEEDS = 200;

    @Test
    void callsReachTheInstancesThatAreAlive() {
        Set<Situation> missing = EnumSet.allOf(Situation.class);
        LongConsumer run = seed -> {
            OutcomeReport report = OutcomeScenario.run(seed, FeatureLevel.NEWEST);
            assertThat(report.violations).as("violations of -Dseed=%d", seed).isEmpty();
            missing.removeAll(report.situations);
        };

        SeededProperty.check(OutcomeSimulation.class, SEEDS, run);

        if (System.getProperty("seed") == null) {
            for (long seed = SeedCount.of(SEEDS) + 1L; seed <= MAX_SEARCHED_SEEDS && !missing.isEmpty(); seed++) {
                run.accept(seed);
            }
            assertThat(missing).as("situations that never occurred").isEmpty();
        }
    }

    /** At level 12, expired instances still block the fallback of a share, justify a drain, and fill a quota. */
    @Test
    void findsTheFaultsOfFeatureLevel12() {
        Set<OutcomeProperty> unbroken = EnumSet.of(
                OutcomeProperty.LOOKUP_OFFERS_A_LIVE_INSTANCE,
                OutcomeProperty.GUARD_KEEPS_THE_LAST_LIVE_INSTANCE,
                OutcomeProperty.DEAD_INSTANCES_CAN_BE_REPLACED);

        for (long seed = 1; seed <= MAX_SEARCHED_SEEDS && !unbroken.isEmpty(); seed++) {
            unbroken.removeAll(OutcomeScenario.run(seed, FeatureLevel.TRAFFIC_CONTROL)
                    .violations
                    .keySet());
        }

        assertThat(unbroken).as("properties that no seed violated").isEmpty();
    }
}
