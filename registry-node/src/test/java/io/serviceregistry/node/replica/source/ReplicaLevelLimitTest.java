package io.serviceregistry.node.replica.source;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.ReplicaFeatureLevels;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.proto.v1.ReplicaStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaLevelLimitTest {
    private final ManualClock clock = new ManualClock();
    private final ReplicaDirectory directory = new ReplicaDirectory(0, shortage -> {}, clock);
    private final ReplicaLevelLimit limit = new ReplicaLevelLimit(directory, clock);

    @Test
    void anOlderReplicaHoldsTheLevelUntilItIsUpgraded() {
        listenLongEnough();
        report("1.3.0+08294ccb");
        assertThat(limit.automaticLimit(13)).isEqualTo(13);
        assertThat(limit.findObstacle(14).orElseThrow()).startsWith("replica:r1 supports only feature level 13");

        report("2.0.0-SNAPSHOT+3f9c2ab1");

        assertThat(limit.automaticLimit(13)).isEqualTo(14);
        assertThat(limit.findObstacle(14)).isEmpty();
    }

    @Test
    void aDeadReplicaHoldsTheLevelForALimitedTimeAndNeverAgainstAnOperator() {
        listenLongEnough();
        report("1.3.0");
        pass(Duration.ofMinutes(1));
        assertThat(limit.automaticLimit(13)).isEqualTo(13);
        assertThat(limit.findObstacle(14)).isEmpty();

        pass(ReplicaDirectory.RETENTION);

        assertThat(limit.automaticLimit(13)).isGreaterThan(13);
    }

    @Test
    void aRestartedVoterWaitsForTheReportsOfReplicasUnlessItsClusterIsNew() {
        pass(Duration.ofMinutes(1));
        assertThat(limit.automaticLimit(13)).isEqualTo(13);
        assertThat(limit.automaticLimit(FeatureLevel.FIRST)).isGreaterThan(13);

        listenLongEnough();

        assertThat(limit.automaticLimit(13)).isGreaterThan(13);
    }

    @Test
    void theNewestLevelHasARelease() {
        assertThat(ReplicaFeatureLevels.of("999.0.0")).hasValue(FeatureLevel.NEWEST);
    }

    private void listenLongEnough() {
        limit.onListening();
        pass(ReplicaLevelLimit.DISCOVERY_TIME);
    }

    private void report(String version) {
        directory.onReport(
                ReplicaStatus.newBuilder()
                        .setNodeId("replica:r1")
                        .setVersion(version)
                        .build(),
                List.of());
        directory.tick();
    }

    private void pass(Duration time) {
        clock.advance(time);
        directory.tick();
    }
}
