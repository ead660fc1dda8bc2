package io.serviceregistry.node.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.cluster.ReplicaId;
import io.serviceregistry.node.replication.suspension.Suspension;
import io.serviceregistry.node.replication.suspension.SuspensionCause;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class OverloadTrackerTest {
    private final ManualClock clock = new ManualClock();
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3").becomeLeader(1);
    private final List<Suspension> suspensions = new ArrayList<>();
    private final OverloadTracker tracker =
            new OverloadTracker(consensus, id -> true, List::of, suspensions::add, clock);

    @ParameterizedTest
    @CsvSource({
        "n1 n2 n3,       n2,       '',    true",
        "n1 n2 n3,       n1,       '',    false",
        "n1 n2 n3,       n1 n2,    '',    false",
        "n1 n2 n3,       n2 n3,    '',    false",
        "n1 n2 n3,       n2,       n2,    true",
        "n1 n2 n3,       n2,       n3,    false",
        "n1 n2,          n2,       '',    false",
        "n1 n2 n3 n4 n5, n2 n3,    '',    true",
        "n1 n2 n3 n4 n5, n2,       n3,    true",
        "n1 n2 n3 n4 n5, n1 n2,    '',    false",
        "n1 n2 n3 n4 n5, n2 n3 n4, '',    false",
        "n1 n2 n3 n4 n5, n2,       n3 n4, false"
    })
    void anOverloadIsOfAMinorityIfTheLeaderAndAMajorityKeepUp(
            String voters, String behind, String down, boolean minority) {
        ManualConsensus leader = new ManualConsensus("n1", voters.split(" ")).becomeLeader(1);
        OverloadTracker members =
                new OverloadTracker(leader, id -> !down.contains(id), List::of, suspensions::add, clock);
        List<String> reporters = List.of(behind.split(" "));

        assertThat(reporters.stream().map(members::onReport).toList()).endsWith(minority);
        assertLastSuspension(reporters, minority);
    }

    @Test
    void aMemberCountsAsBehindForFiveSecondsAfterItsLastReport() {
        tracker.onReport("n3");
        clock.advance(Duration.ofSeconds(5));
        assertThat(tracker.onReport("n2")).isFalse();

        clock.advance(Duration.ofMillis(1));

        assertThat(tracker.onReport("n2")).isTrue();
    }

    @Test
    void oneFollowerIsAMinorityDuringAMembershipChange() {
        consensus.startMembershipChange();

        assertThat(tracker.onReport("n2")).isTrue();
        assertThat(tracker.onReport("n3")).isFalse();
    }

    @Test
    void aFormerLeaderIgnoresReports() {
        consensus.becomeFollower("n3", 2);

        assertThat(tracker.onReport("n2")).isFalse();
        assertThat(suspensions).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "a, a, true, false",
        "a b, a, true, true",
        "a b, a b, false, false",
        "a b c d, a b, true, true",
        "a b c, a b, false, false"
    })
    void oneReplicaCountsLikeAFollowerAndShedsItsClientsOnlyToOtherReplicas(
            String ready, String behind, boolean minority, boolean sheds) {
        List<String> replicas = Stream.of(ready.split(" ")).map(ReplicaId::of).toList();
        List<String> reporters = Stream.of(behind.split(" ")).map(ReplicaId::of).toList();
        OverloadTracker nodes = new OverloadTracker(consensus, id -> true, () -> replicas, suspensions::add, clock);

        assertThat(reporters.stream().map(nodes::onReport).toList()).endsWith(sheds);
        assertLastSuspension(reporters, minority);
    }

    private void assertLastSuspension(List<String> behind, boolean minority) {
        Suspension last = suspensions.get(suspensions.size() - 1);
        assertThat(last.overloadedNodes()).isEqualTo(behind);
        assertThat(last.cause())
                .isEqualTo(minority ? SuspensionCause.MINORITY_OVERLOAD : SuspensionCause.CLUSTER_OVERLOAD);
    }
}
