package io.serviceregistry.node.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.NodeAddresses;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import io.serviceregistry.proto.peer.v1.ReplicaReportResponse;
import io.serviceregistry.proto.v1.NodeRole;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class VoterTrackerTest {
    private static final List<String> IDS = List.of("n1", "n2", "n3");
    private static final Throwable REFUSED = new ConnectException("Connection refused");
    private static final Throwable TIMEOUT = Status.DEADLINE_EXCEEDED.asException();

    private final ManualClock clock = new ManualClock();
    private final RecordingFaultHandler faults = new RecordingFaultHandler();
    private final VoterTracker voters = new VoterTracker(
            new FollowedCluster(new ClusterConfig(
                    "test",
                    IDS.stream()
                            .map(id -> new ClusterMember(id, NodeAddresses.parse(port -> "")))
                            .toList())),
            faults,
            clock);

    @BeforeEach
    void allRespond() {
        IDS.forEach(id -> voters.onResponse(id, response(id).build(), 0));
    }

    @Test
    void followsTheLeaderOnlyWhileEveryFollowerLagsOrFails() {
        assertThat(voters.sources()).containsExactly("n2", "n3");

        voters.onResponse("n2", response("n2").setLogIndex(9).build(), 10);
        assertThat(voters.prefersOtherThan("n2")).isTrue();
        assertThat(voters.isWorthWaitingFor("n2")).isFalse();
        voters.onFeedFailure("n3");
        assertThat(voters.sources()).containsExactly("n1");

        clock.advance(VoterTracker.AVOIDANCE);
        voters.onResponse("n3", response("n3").build(), 0);
        assertThat(voters.sources()).containsExactly("n3");
    }

    @Test
    void aFollowerIsLeftIfItStaysSlowAndUsedAgainOnlyAfterALastingRecovery() {
        measure("n2", true, VoterTracker.SLOW_SCORE - 1);
        assertThat(voters.prefersOtherThan("n2")).isFalse();

        measure("n2", true, 100);
        measure("n2", false, VoterTracker.MAX_SCORE - 1);
        assertThat(voters.sources()).containsExactly("n3");

        measure("n2", false, 1);
        assertThat(voters.sources()).containsExactly("n2", "n3");
    }

    @Test
    void aReplicaKeepsItsSourceIfAllFollowersAreSlow() {
        List.of("n2", "n3").forEach(id -> measure(id, true, 100));

        assertThat(voters.sources()).containsExactly("n2", "n3");
    }

    @Test
    void aLeaderThatHasFallenSilentIsLeftBeforeItsReportTimesOut() {
        List<String> followers = List.of("n2", "n3");
        followers.forEach(voters::onFeedFailure);
        assertThat(voters.sources()).containsExactly("n1");

        clock.advance(Duration.ofSeconds(2));
        assertThat(voters.isWorthWaitingFor("n1")).as("while no voter responds").isTrue();
        followers.forEach(id -> voters.onResponse(id, response(id).build(), 0));

        assertThat(voters.sources()).isEqualTo(followers);
        assertThat(voters.isWorthWaitingFor("n1")).isFalse();
    }

    @Test
    void aLeaderThatStillRespondsIsLeftOnceAnotherIsElected() {
        List.of("n2", "n3").forEach(voters::onFeedFailure);
        assertThat(voters.isWorthWaitingFor("n1")).isTrue();

        voters.onResponse("n2", response("n2").setTerm(2).build(), 0);

        assertThat(voters.isWorthWaitingFor("n1")).isFalse();
    }

    @Test
    void votersThatHaveExitedHaveNoQuorumUntilTheyAreReady() {
        IDS.forEach(voters::onOrderlyClose);
        IDS.forEach(id -> voters.onFailure(id, REFUSED));
        IDS.forEach(id -> voters.onFailure(id, TIMEOUT));
        assertThat(voters.mayHaveQuorum()).isFalse();
        IDS.forEach(id -> voters.onResponse(id, response(id).setReady(false).build(), 0));
        assertThat(voters.mayHaveQuorum()).isFalse();

        clock.advance(Duration.ofMinutes(1));
        allRespond();

        assertThat(voters.mayHaveQuorum()).isTrue();
        assertThat(voters.noQuorumSeenNanos()).isEqualTo(clock.monotonicNanos());
    }

    @Test
    void votersBehindANewFirewallRuleMayHaveAQuorum() {
        IDS.forEach(id -> voters.onFailure(id, REFUSED));
        IDS.forEach(id -> voters.onFailure(id, TIMEOUT));
        IDS.forEach(voters::onOrderlyClose);
        IDS.forEach(id -> voters.onFailure(id, REFUSED));

        assertThat(voters.mayHaveQuorum()).isTrue();
        assertThat(voters.mayLead("n1", 1)).isFalse();
    }

    @Test
    void aForeignNodeAtTheAddressOfOneVoterIsIgnoredWhileMostVotersRespond() {
        clock.advance(Duration.ofMinutes(1));

        voters.onResponse("n3", response("n3").setBootstrapHash("other").build(), 0);

        assertThat(faults.faults()).isEmpty();
        assertThat(voters.sources()).containsExactly("n2");
    }

    @Test
    void aVoterThatWaitsToJoinIsNamedAsTheProblem() {
        voters.onFailure("n1", Status.UNIMPLEMENTED.asException());

        assertThat(voters.problems()).singleElement().asString().startsWith("n1 is waiting to join its cluster");
    }

    @Test
    void anUnreachableVoterIsTriedAtItsLearnedAndItsConfiguredAddressInTurn() {
        FollowedCluster cluster = new FollowedCluster(NodeConfigs.with("").cluster());
        cluster.setVoters(List.of(new ClusterMember("n1", NodeAddresses.parse(port -> "learned:1"))));
        VoterTracker tracker = new VoterTracker(cluster, faults, clock);

        for (String host : List.of("learned", "h", "learned")) {
            assertThat(cluster.findPeerAddress("n1").map(HostPort::host)).contains(host);
            tracker.onFailure("n1", TIMEOUT);
        }
    }

    private void measure(String id, boolean late, int times) {
        IntStream.range(0, times).forEach(i -> voters.onDelayMeasured(id, late));
    }

    private static ReplicaReportResponse.Builder response(String id) {
        return ReplicaReportResponse.newBuilder()
                .setClusterId("test")
                .setBootstrapHash("own")
                .setReady(true)
                .setHasLeader(true)
                .setTerm(1)
                .setRole(id.equals("n1") ? NodeRole.NODE_ROLE_LEADER : NodeRole.NODE_ROLE_FOLLOWER);
    }
}
