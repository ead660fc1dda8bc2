package io.serviceregistry.node.boot;

import static io.serviceregistry.node.boot.RestNode.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.netty.pkitesting.X509Bundle;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import io.serviceregistry.proto.peer.v1.IntroduceRequest;
import io.serviceregistry.proto.peer.v1.MembershipServiceGrpc;
import io.serviceregistry.proto.peer.v1.Origin;
import io.serviceregistry.proto.v1.TransferLeadershipRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests where the API of a replica differs from a voter's. {@link ProtocolMatrixClusterTest} and others test where it does not. */
class ReplicaApiClusterTest {
    @Test
    void aReplicaTellsClientsNoAddressOfAVoter(@Shared SharedCluster cluster) {
        RestNode replica = new RestNode(cluster.nodes().http(SharedCluster.REPLICA));

        JsonNode members = replica.get("/v1/members");

        assertThat(members.get("members"))
                .hasSize(3)
                .allMatch(member -> member.get("grpc_address").asText().isEmpty());
        assertThat(members.findValuesAsText("leader_address")).containsOnly("");
        assertThat(replica.get("/v1/members?without_status=true").get("members"))
                .isEmpty();
    }

    @Test
    void aRequestForTheLeaderIsRejectedWithTheAddressesOfTheVoters(@Shared SharedCluster cluster) {
        assertThatThrownBy(() -> cluster.nodes()
                        .admin(SharedCluster.REPLICA)
                        .transferLeadership(TransferLeadershipRequest.getDefaultInstance()))
                .hasMessageContaining("send the request to the voters at 127.0.0.1:"
                        + cluster.nodes().port("n1", PortType.GRPC));
    }

    @Test
    void everyNodeListsTheConsumersOfAReplicaUntilItStops(@TempDir Path directory) throws Exception {
        try (InProcessCluster nodes = new InProcessCluster(1, directory, InProcessCluster.QUICK_STOP)) {
            nodes.startReplica("r1");
            nodes.startReplica("r2");
            RestNode voter = new RestNode(nodes.http("n1"));
            new RestNode(nodes.http("r1")).awaitReady().instances();

            for (String id : List.of("n1", "r1", "r2")) {
                eventually(() -> assertThat(new RestNode(nodes.http(id))
                                .get(RestNode.SERVICE + "/consumers")
                                .at("/consumers/0/node_ids"))
                        .hasToString("[\"replica:r1\"]"));
            }
            eventually(() -> assertThat(new RestNode(nodes.http("r2"))
                            .get("/v1/top-callers")
                            .findValuesAsText("operation"))
                    .contains("Discover"));
            eventually(() -> assertThat(voter.send("GET", "/metrics", "").body())
                    .contains("registry_replica_ready{replica_id=\"replica:r1\"} 1"));

            nodes.stop("r1");

            eventually(() -> assertThat(voter.send("GET", "/metrics", "").body())
                    .contains("replica:r2")
                    .doesNotContain("replica:r1"));
            assertThat(nodes.faults()).isEmpty();
        }
    }

    @Test
    void theOverviewOfANewClusterLoadsOnBothKindsOfNode(@TempDir Path directory) throws Exception {
        try (InProcessCluster nodes = new InProcessCluster(1, directory, InProcessCluster.QUICK_STOP)) {
            nodes.startReplica("r1");

            for (String id : List.of("n1", "r1")) {
                assertThat(new RestNode(nodes.http(id))
                                .awaitReady()
                                .send("GET", "/v1/ui/overview", "")
                                .statusCode())
                        .isEqualTo(200);
            }
        }
    }

    @Test
    void theSharedCertificateAdmitsAReplicaButNoVoter(@TempDir Path directory) throws Exception {
        TestCertificateAuthority authority = new TestCertificateAuthority();
        NodeTlsFiles.issued(directory, authority, "test", "n1");
        NodeTlsFiles files = NodeTlsFiles.issued(directory, authority, "test", "r1");
        X509Bundle shared = authority.issue(TestCertificateAuthority.request("spiffe://test/replica"));
        try (InProcessCluster nodes = new InProcessCluster(
                1,
                directory,
                id -> InProcessCluster.QUICK_STOP
                        + new NodeTlsFiles(directory, "test", id).section(NodeTlsMode.REQUIRED))) {
            assertThatThrownBy(() -> nodes.startReplica("r1"))
                    .hasMessageContaining("exactly one URI, spiffe://test/replica");
            files.use(shared);
            nodes.startReplica("r1");
            nodes.replaceChannel("r1", new TlsTestClient(null, authority).channel(nodes.port("r1", PortType.GRPC)));
            eventually(() -> assertThat(nodes.status("r1").getReady()).isTrue());

            nodes.replaceChannel("n1", new TlsTestClient(shared, authority).channel(nodes.port("n1", PortType.PEER)));
            Map.of("n2", "the certificate belongs to the replicas", "replica:r1", "only a voter may send this request")
                    .forEach((sender, reason) -> assertThatThrownBy(
                                    () -> MembershipServiceGrpc.newBlockingStub(nodes.channel("n1"))
                                            .introduce(IntroduceRequest.newBuilder()
                                                    .setOrigin(Origin.newBuilder()
                                                            .setClusterId("test")
                                                            .setNodeId(sender))
                                                    .build()))
                            .hasMessageContaining(reason));
        }
    }
}
