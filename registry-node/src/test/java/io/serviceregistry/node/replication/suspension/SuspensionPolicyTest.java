package io.serviceregistry.node.replication.suspension;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Also pins the reasons, which {@code registryctl chaos} of release 1.2.0 parses. {@code OverloadTrackerTest} has more overloads. */
class SuspensionPolicyTest {

    @ParameterizedTest
    @CsvSource({
        "0, 0, false, 60, UNSPECIFIED,      ''",
        "1, 0, true,  60, UNSPECIFIED,      ''",
        "2, 2, true,  60, UNSPECIFIED,      ''",
        "0, 0, true,   0, REPLICA_SHORTAGE, no replica is ready",
        "0, 0, true,  60, REPLICA_SHORTAGE, no replica is ready",
        "1, 2, true,  60, REPLICA_SHORTAGE, only 1 of the 2 required replicas are ready",
        "0, 1, true,   4, REPLICA_SHORTAGE, no replica is ready",
        "0, 1, false,  5, REPLICA_OUTAGE,   no replica is ready"
    })
    void missingReplicasSuspendExpiryIfTheyAreRequiredOrInUse(
            int ready, int minReady, boolean inUse, int seconds, SuspensionCause cause, String reason) {
        var count = new SuspensionEvidence.ReplicaCount(ready, minReady, inUse, Duration.ofSeconds(seconds));

        assertThat(SuspensionPolicy.decide(count)).isEqualTo(new Suspension(cause, List.of(), reason));
    }

    @ParameterizedTest
    @CsvSource({
        "n2,    MINORITY_OVERLOAD, node n2 is behind with its client connections",
        "n1,    CLUSTER_OVERLOAD,  node n1 is behind with its client connections",
        "n2 n3, CLUSTER_OVERLOAD,  'nodes n2, n3 are behind with their client connections'"
    })
    void anOverloadNamesItsNodes(String nodes, SuspensionCause cause, String reason) {
        List<String> behind = List.of(nodes.split(" "));
        var overload = new SuspensionEvidence.Overload("n1", behind, 3, List.of("n1", "n2", "n3"), List.of());

        assertThat(SuspensionPolicy.decide(overload)).isEqualTo(new Suspension(cause, behind, reason));
    }

    @Test
    void aStallAlwaysSuspendsExpiry() {
        assertThat(SuspensionPolicy.decide(new SuspensionEvidence.Stall()))
                .isEqualTo(new Suspension(SuspensionCause.LEADER_STALL, List.of(), "the leader has stalled"));
    }
}
