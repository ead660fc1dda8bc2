package io.serviceregistry.bench.robustness.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.bench.robustness.checker.RobustnessReport;
import io.serviceregistry.bench.robustness.harness.FaultSchedule;
import io.serviceregistry.bench.robustness.harness.FaultTestSettings;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeJvmCommand;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A short run of {@code registry-bench faults}. Checks {@code AckedMeansDurable}, {@code Linearizable}, {@code HonestErrors},
 * {@code NoEarlyExpiry} and {@code SameDigestAtSameIndex} while the leader is killed, paused and, if network namespaces are available,
 * partitioned.
 */
@LongForm
@Tag("soak")
class LeaderFaultsClusterTest {
    private static final long SEED = Long.getLong("seed", 20_261);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void guaranteesHoldWhileLeadersFail() {
        FaultTestSettings plan = FaultTestSettings.of(SEED, NodeJvmCommand.forTests(), directory);
        System.out.println(
                "seed " + SEED + "; again, and longer: registry-bench/bin/registry-bench faults --seed " + SEED);
        RobustnessReport report = new FaultScheduleRunner(plan, FaultSchedule.leader(1, 1, 1)).run();
        System.out.println(report.text());
        assertThat(report.violations()).as(report.text()).isEmpty();
    }
}
