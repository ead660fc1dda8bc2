package io.serviceregistry.bench.benchmark.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FleetLossesTest {
    private final FleetLosses losses = new FleetLosses();

    @Test
    void expiryWithSeveralWitnessesCountsOnce() {
        losses.recordExpiry("a");
        losses.recordLeft("a");
        losses.recordLeft("a");
        losses.recordServerCount(1);
        assertThat(losses.drain()).isEqualTo(new FleetLosses.Counts(1, 2));
        assertThat(losses.drain()).isEqualTo(new FleetLosses.Counts(0, 0));
    }

    @Test
    void expiriesThatOnlyANodeSawSurviveItsRestart() {
        losses.recordServerCount(7);
        losses.recordServerCount(0);
        assertThat(losses.drain().expired()).isEqualTo(7);
    }
}
