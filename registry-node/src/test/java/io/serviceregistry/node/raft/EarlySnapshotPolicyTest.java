package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class EarlySnapshotPolicyTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();
    private static final long LATER = 100 * SECOND;

    private final EarlySnapshotPolicy policy = new EarlySnapshotPolicy(10_000, 0);

    @Test
    void aShortLogNeedsNoSnapshot() {
        assertThat(policy.isDue(499, 9_000, 1_000_000, LATER)).isFalse();
        assertThat(policy.isDue(500, 0, 5_000, LATER)).isTrue();
    }

    @Test
    void aHigherConfiguredThresholdRaisesTheMinimum() {
        var rare = new EarlySnapshotPolicy(1_000_000, 0);
        assertThat(rare.isDue(49_999, 49_999, 0, LATER)).isFalse();
        assertThat(rare.isDue(50_000, 50_000, 0, LATER)).isTrue();
    }

    @Test
    void batchedCommandsWaitUntilTheLogHasWrittenFarMoreThanASnapshot() {
        policy.onSnapshot(1_000_000, 0, 0);
        assertThat(policy.isDue(1_000, 5_000, 500_000, LATER)).isFalse();
        assertThat(policy.isDue(1_600, 8_000, 800_000, LATER)).isTrue();
    }

    @Test
    void thePauseFollowsTheCpuTimeOfTheLastWrite() {
        policy.onSnapshot(1_000, SECOND, 0);
        assertThat(policy.isDue(500, 500, 0, 49 * SECOND)).isFalse();
        assertThat(policy.isDue(500, 500, 0, 50 * SECOND)).isTrue();
    }
}
