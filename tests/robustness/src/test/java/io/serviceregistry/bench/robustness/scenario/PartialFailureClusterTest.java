package io.serviceregistry.bench.robustness.scenario;

import static io.serviceregistry.node.testkit.NodeProcessSteps.TIMEOUT;
import static io.serviceregistry.node.testkit.NodeProcessSteps.awaitVoters;
import static io.serviceregistry.node.testkit.NodeProcessSteps.call;
import static io.serviceregistry.node.testkit.NodeProcessSteps.discover;
import static io.serviceregistry.node.testkit.NodeProcessSteps.register;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.bench.cluster.NetworkNamespaces;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests readiness and leadership if nodes keep running, but cannot all reach each other. */
class PartialFailureClusterTest {
    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path directory;

    @BeforeAll
    static void requireNamespaces() {
        assumeThat(NetworkNamespaces.unavailableReason())
                .as("SKIPPED: partitions need network namespaces")
                .isEmpty();
    }

    @Test
    void aBlockedPeerPortMakesOneFollowerUnreadyAndMovesLeadershipIfItAffectsAll() {
        try (NetworkNamespaces network = NetworkNamespaces.create(3);
                NodeProcesses nodes =
                        NodeProcesses.planned(3, directory, network).withHttp(3).startAndAwait()) {
            String leader = awaitLeader(nodes);
            List<String> followers =
                    nodes.ids().stream().filter(id -> !id.equals(leader)).toList();

            nodes.ids().forEach(id -> blockPeerPort(network, nodes, followers.get(0), id));
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(readiness(nodes, followers.get(0))).contains("no read barrier has succeeded"));

            nodes.ids().forEach(network::heal);
            followers.forEach(id -> blockPeerPort(network, nodes, id, leader));
            register(nodes.address(followers.get(0)));
            assertThat(nodes.ids())
                    .allSatisfy(id -> assertThat(discover(nodes, id)).contains("10.0.0.1"));
            awaitVoters(nodes);
        }
    }

    /** With these timeouts, the leader appends entries more often than Ratis would check its quorum. */
    @Test
    @LongForm
    void anIsolatedLeaderStepsDownAndStaysReadyOnlyForTheTimeOfAnElection() {
        try (NetworkNamespaces network = NetworkNamespaces.create(3);
                NodeProcesses nodes = NodeProcesses.planned(3, directory, network)
                        .withHttp(3)
                        .withSettings(id -> "raft: {election-timeout-min: 1s, election-timeout-max: 8s}")
                        .startAndAwait()) {
            String leader = awaitLeader(nodes);

            network.isolate(leader);

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(readiness(nodes, leader))
                            .contains("\"ready\":true")
                            .doesNotContain("leader"));
            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(readiness(nodes, leader)).contains("\"ready\":false", "no leader is known"));
        }
    }

    private static void blockPeerPort(NetworkNamespaces network, NodeProcesses nodes, String from, String to) {
        network.blockPort(from, to, nodes.member(to).peerPort());
    }

    private static String awaitLeader(NodeProcesses nodes) {
        awaitVoters(nodes);
        return await().atMost(TIMEOUT)
                .until(
                        () -> call(
                                        nodes.address("n1"),
                                        channel -> AdminServiceGrpc.newBlockingStub(channel)
                                                .status(StatusRequest.getDefaultInstance()))
                                .getHeader()
                                .getLeaderId(),
                        id -> !id.isEmpty());
    }

    private String readiness(NodeProcesses nodes, String id) throws IOException, InterruptedException {
        URI uri = URI.create("http://" + nodes.member(id).http() + "/readyz");
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
