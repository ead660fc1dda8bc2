package io.serviceregistry.node.boot;

import static io.serviceregistry.node.boot.RestNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.datadir.ClusterRecovery;
import io.serviceregistry.node.datadir.DataDirectorySalvage;
import io.serviceregistry.node.datadir.RestoreOptions;
import io.serviceregistry.node.peer.OldClusterDetector;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.NodeProcessSteps;
import io.serviceregistry.proto.peer.v1.Origin;
import io.serviceregistry.proto.peer.v1.PeerServiceGrpc;
import io.serviceregistry.proto.peer.v1.PeerStatusRequest;
import io.serviceregistry.proto.peer.v1.ReplicaReportRequest;
import io.serviceregistry.proto.peer.v1.ReplicaServiceGrpc;
import io.serviceregistry.proto.v1.RemoveMemberRequest;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import java.nio.file.Path;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a replica serves no state but its cluster's. A fatal error does not stop these nodes, so that the tests see what it would hide. */
class ReplicaHistoryClusterTest {
    @TempDir
    private Path directory;

    private InProcessCluster nodes;

    @BeforeEach
    void startVoterAndReplica() throws Exception {
        nodes = new InProcessCluster(1, directory, InProcessCluster.QUICK_STOP, id -> new NodeTestHooks() {
            @Override
            public int supportedLevel() {
                return id.equals("outdated") ? FeatureLevel.NEWEST - 1 : FeatureLevel.NEWEST;
            }
        });
        node("n1").awaitReady().register("first");
        nodes.startReplica("r1");
        assertThat(node("r1").awaitReady().instances()).containsExactly("first");
    }

    @AfterEach
    void stopNodes() throws Exception {
        nodes.close();
    }

    @Test
    void aRebuiltClusterRejectsTheReplicaUntilItRestarts() throws Exception {
        String formerHash = callVoter(channel ->
                        ReplicaServiceGrpc.newBlockingStub(channel).report(ReplicaReportRequest.getDefaultInstance()))
                .getBootstrapHash();
        var status = PeerStatusRequest.newBuilder()
                .setOrigin(Origin.newBuilder()
                        .setClusterId("test")
                        .setNodeId("replica:r1")
                        .setIdentity(formerHash))
                .build();
        Function<ManagedChannel, ?> request =
                channel -> PeerServiceGrpc.newBlockingStub(channel).peerStatus(status);
        callVoter(request);

        nodes.wipe("n1");
        startChangedVoter();

        assertThatThrownBy(() -> callVoter(request)).hasMessageContaining("does not have the state of this cluster");
        assertRejectedUntilRestart("n1 belongs to a new cluster with the same id");
    }

    @Test
    void aReplicaAdoptsTheIdOfARecoveredClusterAtItsRestart() throws Exception {
        nodes.stop("n1");
        Path backup = directory.resolve("backup");
        DataDirectorySalvage.of(nodes.config("n1"), "1").writeTo(backup);
        ClusterRecovery.run(
                nodes.config("n1"), backup, RestoreOptions.DEFAULT, OldClusterDetector::findEvidence, step -> {});
        startChangedVoter();

        assertRejectedUntilRestart("n1 has the cluster.id test-r");
        assertThat(nodes.status("r1").getHeader().getClusterId()).startsWith("test-r");
    }

    @Test
    void aReplicaDoesNotResumeOnAnEarlierCopyOfTheVotersDisks() throws Exception {
        nodes.stop("n1");
        NodeProcessSteps.copy(directory.resolve("n1"), directory.resolve("copy"));
        nodes.start("n1");
        node("n1").awaitReady().register("lost");
        assertThat(node("r1").awaitReady().instances()).contains("lost");

        nodes.wipe("n1");
        NodeProcessSteps.copy(directory.resolve("copy"), directory.resolve("n1"));
        startChangedVoter();

        assertRejectedUntilRestart("the cluster has returned to an earlier state");
    }

    @Test
    void aDivergedReplicaServesNoReads() throws Exception {
        nodes.corruptState("r1", 1_000);

        eventually(() -> {
            node("n1").register("first");
            assertThat(node("r1").readLocally().body()).contains("STATE_DIVERGED");
        });
        eventually(
                () -> assertThat(nodes.faults()).anyMatch(fault -> fault.contains("differs from that of the voters")));
        assertThat(node("n1").instances()).containsExactly("first");
    }

    @Test
    void aReplicaThatLacksTheFeatureLevelExits() throws Exception {
        eventually(() -> assertThat(nodes.status("n1").getFeatureLevel()).isEqualTo(FeatureLevel.NEWEST));

        nodes.startReplica("outdated");

        eventually(() -> assertThat(nodes.faults()).singleElement().asString().contains("feature level"));
    }

    @Test
    @LongForm
    void aReplicaFollowsItsClusterToVotersThatItWasNotConfiguredWith() throws Exception {
        nodes.startNewNode("n2");
        eventually(() -> nodes.admin("n1").addMember(nodes.addMemberRequest("n2")));
        eventually(() -> nodes.admin("n1")
                .transferLeadership(
                        TransferLeadershipRequest.newBuilder().setNodeId("n2").build()));
        eventually(() -> nodes.admin("n2")
                .removeMember(RemoveMemberRequest.newBuilder().setNodeId("n1").build()));
        nodes.stop("n1");

        node("r1").awaitReady().register("second");

        assertThat(node("r1").instances()).containsExactly("first", "second");
        assertThat(node("r1").get("/v1/members").get("members")).hasSize(1);
    }

    /** Unlike a process, this voter could return between two reports of the replica, with the same term. */
    private void startChangedVoter() throws Exception {
        eventually(
                () -> assertThat(nodes.status("r1").getHeader().getLeaderId()).isEmpty());
        nodes.start("n1");
    }

    private void assertRejectedUntilRestart(String reason) throws Exception {
        node("n1").awaitReady().register("foreign");
        eventually(() -> assertThat(nodes.faults()).anyMatch(fault -> fault.contains(reason)));
        assertThat(nodes.status("r1").getHeader().getLeaderId()).isEmpty();
        assertThat(node("r1").readLocally().body()).contains("first").doesNotContain("foreign");

        nodes.stop("r1");
        nodes.startReplica("r1");

        assertThat(node("r1").awaitReady().instances())
                .contains("foreign")
                .isEqualTo(node("n1").instances());
    }

    private <T> T callVoter(Function<ManagedChannel, T> call) {
        return NodeProcessSteps.call("127.0.0.1:" + nodes.port("n1", PortType.PEER), call);
    }

    private RestNode node(String id) {
        return new RestNode(nodes.http(id));
    }
}
