package io.serviceregistry.bench.robustness.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A short run of {@code registry-bench faults --scenario watch}. Checks {@code InitialState}, {@code Ordered}, {@code Unique},
 * {@code Atomic}, {@code Reliable}, {@code Filtered}, {@code Resumable}, {@code Bookmarkable} and {@code Converges} while nodes are killed.
 */
@LongForm
@Tag("soak")
class WatchFailoverScenarioClusterTest {
    private static final long SEED = Long.getLong("seed", 20_264);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void watchesDeliverCorrectEventsWhileNodesAreKilled() {
        FaultTestSettings plan = FaultTestSettings.of(SEED, NodeJvmCommand.forTests(), directory);
        System.out.println("seed " + SEED
                + "; again, and longer: registry-bench/bin/registry-bench faults --scenario watch --seed " + SEED);
        RobustnessReport report = new WatchFailoverScenario(plan, Duration.ofSeconds(30)).run();
        System.out.println(report.text());
        assertThat(report.violations()).as(report.text()).isEmpty();
    }
}
