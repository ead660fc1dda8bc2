package io.serviceregistry.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.SeededProperty;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Simulates watches over random logs, with fast and stalled watchers that connect, disconnect, resume and fall behind, while the hub's
 * tasks run in random order. {@link VerifyingWatcher} verifies every message.
 */
class WatchSimulation {

    @Test
    void everyWatchDeliversTheTrueHistory() {
        List<WatchScenario.Coverage> runs = new ArrayList<>();
        SeededProperty.check(
                WatchSimulation.class, 300, seed -> runs.add(new WatchScenario(seed, WatchBug.NONE).run()));
        if (System.getProperty("seed") == null) {
            // Check that the seeds actually reached the interesting cases.
            assertThat(runs).as("some were behind").anyMatch(run -> run.coalesced() > 0);
            assertThat(runs).as("some had to begin again").anyMatch(run -> run.resyncs() > 0);
            assertThat(runs).as("some were given up").anyMatch(run -> run.tooSlow() > 0);
            assertThat(runs).as("some went on where they were").anyMatch(run -> run.resumed() > 0);
        }
    }

    @Test
    void isDeterministicForASeed() {
        for (long seed = 1; seed <= 20; seed++) {
            assertThat(new WatchScenario(seed, WatchBug.NONE).run())
                    .isEqualTo(new WatchScenario(seed, WatchBug.NONE).run());
        }
    }
}
