package io.serviceregistry.node.replica;

import static io.serviceregistry.node.replica.ScriptedVoters.ready;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.config.cluster.ClusterConfig;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.peer.PeerResponses;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import io.serviceregistry.proto.peer.v1.ReplicaReportRequest;
import io.serviceregistry.proto.peer.v1.ReplicaReportResponse;
import io.serviceregistry.proto.peer.v1.ReplicaServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how a replica decides which cluster it follows, and when it gives that cluster up. */
class ClusterIdentificationTest {
    private static final String RECOVERED = "test-r0123abcd";

    private final ManualClock clock = new ManualClock();
    private final RecordingFaultHandler faults = new RecordingFaultHandler();
    private final FollowedCluster cluster = ScriptedVoters.newCluster(List.of("n1", "n2"));
    private final VoterTracker voters = new VoterTracker(cluster, faults, clock);

    @Test
    void theFirstReadyVoterWithTheClusterIdDecidesTheBootstrap() {
        assertThat(cluster.accepts(
                        ready("n1").setReady(false).setBootstrapHash("early").build()))
                .isFalse();
        assertThat(cluster.accepts(ready("n1").setClusterId("other").build())).isFalse();
        assertThat(cluster.isIdentified()).isFalse();

        assertThat(cluster.accepts(ready("n1").build())).isTrue();

        assertThat(cluster.accepts(ready("n2").setBootstrapHash("late").build()))
                .isFalse();
        assertThat(cluster.headerFor("n2")).isEqualTo("own");
    }

    @ParameterizedTest
    @CsvSource({"test, belongs to a new cluster with the same id", "other, has the cluster.id other (expected: test)"})
    void anotherClusterIsAReplacementOnceNoVoterHasBeenReadyForAWhile(String clusterId, String problem) {
        ReplicaReportResponse other =
                ready("n2").setClusterId(clusterId).setBootstrapHash("new").build();
        clock.advance(Duration.ofMinutes(1));
        voters.onResponse("n1", ready("n1").build(), 0);
        clock.advance(VoterTracker.REPLACEMENT_DELAY.minusNanos(1));
        voters.onResponse("n1", ready("n1").setReady(false).build(), 0);
        voters.onResponse("n2", other, 0);
        assertThat(faults.faults()).isEmpty();

        clock.advance(Duration.ofNanos(1));
        voters.onResponse("n2", other, 0);

        assertThat(faults.faults())
                .containsExactly(new RecordingFaultHandler.Fault(
                        FaultKind.CLUSTER_REPLACED, "the cluster was replaced: n2 " + problem, null));
    }

    @ParameterizedTest
    @CsvSource({"other, true, 0", RECOVERED + ", false, 0", RECOVERED + ", true, 1"})
    void aNewReplicaRestartsOnlyForAClusterThatItWouldFollowAfterARestart(
            String clusterId, boolean isReady, int restarts) {
        clock.advance(Duration.ofMinutes(1));

        voters.onResponse(
                "n1", ready("n1").setClusterId(clusterId).setReady(isReady).build(), 0);

        assertThat(faults.faults()).hasSize(restarts);
        assertThat(voters.sources()).isEmpty();
    }

    @Test
    void aReplicaDoesNotReturnToTheClusterThatItHasLeft() {
        ClusterLineage lineage = new ClusterLineage();
        ClusterConfig config = new ClusterConfig("test", cluster.members());
        ReplicaReportResponse former = ready("n1").build();
        assertThat(new FollowedCluster(config, lineage).accepts(former)).isTrue();
        assertThat(new FollowedCluster(config, lineage).accepts(former))
                .as("before it has a successor")
                .isTrue();
        VoterTracker restarted = new VoterTracker(new FollowedCluster(config, lineage), faults, clock);
        restarted.onResponse("n2", ready("n2").setBootstrapHash("new").build(), 0);
        restarted.onFailure("n2", Status.UNAVAILABLE.asException());
        clock.advance(Duration.ofMinutes(1));

        restarted.onResponse("n1", former, 0);

        assertThat(faults.faults()).isEmpty();
        assertThat(restarted.sources()).isEmpty();
        assertThat(restarted.problems())
                .anyMatch(problem -> problem.startsWith("n1 belongs to a cluster that was replaced"));
        assertThat(new FollowedCluster(config, lineage).accepts(former)).isFalse();
    }

    @Test
    void aStartingReplicaPrefersARecoveredClusterToTheOneThatItHasReplaced() {
        try (ScriptedVoters former = voterOf("test", true);
                ScriptedVoters recovered = voterOf(RECOVERED, true)) {
            assertThat(probe(former, recovered)).isEqualTo(RECOVERED);
        }
    }

    @Test
    void anotherClusterAtTheAddressOfARemovedVoterIsIgnored() {
        voters.onResponse("n1", ready("n1").build(), 0);
        cluster.setVoters(List.of(ScriptedVoters.member("n2", "")));
        clock.advance(Duration.ofMinutes(1));

        voters.onResponse("n1", ready("n1").setClusterId("other").build(), 0);

        assertThat(faults.faults()).isEmpty();
    }

    @Test
    void theLimitOfReplicasStopsOnlyAReplicaThatWasNeverAccepted() {
        voters.onFailure("n1", Status.UNAVAILABLE.asException());
        assertThat(faults.faults()).isEmpty();
        voters.onFailure("n1", Status.RESOURCE_EXHAUSTED.asException());
        assertThat(faults.faults()).hasSize(1);

        voters.onResponse("n2", ready("n2").build(), 0);
        voters.onFailure("n1", Status.RESOURCE_EXHAUSTED.asException());
        assertThat(faults.faults()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({RECOVERED + ", true, " + RECOVERED, RECOVERED + ", false, test", "other, true, test"})
    void aStartingReplicaAdoptsOnlyTheRecoveredIdOfAReadyVoter(String clusterId, boolean isReady, String adopted) {
        try (ScriptedVoters voter = voterOf(clusterId, isReady)) {
            assertThat(probe(voter)).isEqualTo(adopted);
        }
    }

    private static ScriptedVoters voterOf(String clusterId, boolean isReady) {
        return new ScriptedVoters(new ReplicaServiceGrpc.ReplicaServiceImplBase() {
            @Override
            public void report(ReplicaReportRequest request, StreamObserver<ReplicaReportResponse> call) {
                PeerResponses.send(
                        call,
                        ready("n1").setClusterId(clusterId).setReady(isReady).build());
            }
        });
    }

    private String probe(ScriptedVoters... members) {
        String list = IntStream.range(0, members.length)
                .mapToObj(i -> "{id: n%d, grpc: '127.0.0.1:1%1$d', peer: '%s', raft: '127.0.0.1:3%1$d'}"
                        .formatted(i + 1, members[i].address()))
                .collect(Collectors.joining(", "));
        String yaml = """
                cluster: {id: test, members: [%s]}
                node: {id: n1, data-dir: unused/n1}
                """.formatted(list);
        return ClusterIdProbe.find(
                NodeConfigLoader.parse(yaml, Map.of()), new ClusterLineage(), PlaintextFixtures.TLS, clock);
    }
}
