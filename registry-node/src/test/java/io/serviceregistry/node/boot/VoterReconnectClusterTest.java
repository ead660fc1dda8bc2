package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.serviceregistry.node.protocol.xds.TestXdsClient;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.TcpProxy;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an xDS client that accepts data of any age, on a voter whose connections to the other voters are refused. */
@LongForm
class VoterReconnectClusterTest {
    /** Longer than an isolated node takes to send all its clients away. */
    private static final Duration RECONNECT_TIME = Duration.ofSeconds(15);

    /** The nodes do not advertise this address, so they treat its clients like those of a load balancer. */
    private static final String BIND_HOST = "127.0.0.2";

    private NodeProcesses nodes;
    private List<TcpProxy> links;
    private ManagedChannel channel;
    private TestXdsClient client;

    @BeforeEach
    void connect(@TempDir Path directory) {
        nodes = NodeProcesses.planned(3, directory, NodeEnvironment.LOOPBACK)
                .withHttp(3)
                .withSettings(id -> "  bind-host: " + BIND_HOST + "\nxds: {enabled: true, max-staleness: 0s}");
        nodes.start();
        links = nodes.ids().stream()
                .map(nodes::member)
                .flatMap(member -> Stream.of(member.peerPort(), member.raftPort()))
                .map(port ->
                        new TcpProxy(new InetSocketAddress("127.0.0.1", port), new InetSocketAddress(BIND_HOST, port)))
                .toList();
        channel = ManagedChannelBuilder.forAddress(BIND_HOST, nodes.member("n1").grpcPort())
                .usePlaintext()
                .build();
        nodes.ids()
                .forEach(id -> new RestNode(
                                "http://" + BIND_HOST + ':' + nodes.member(id).httpPort())
                        .awaitReady());
        client = new TestXdsClient(channel).subscribe(TestXdsClient.LDS, "orders");
        client.accept(TestXdsClient.LDS);
        assertStaysOpen(Duration.ofSeconds(3)); // the voters poll each other once a second
    }

    @AfterEach
    void stop() {
        nodes.close();
        links.forEach(TcpProxy::close);
        channel.shutdownNow();
    }

    @Test
    void aVoterThatAFirewallRejectsEndsTheStream() {
        links.forEach(TcpProxy::reject);

        assertThat(client.awaitStatus()).contains("UNAVAILABLE", "cut off from the cluster");
    }

    @Test
    void theSurvivorOfTwoKilledVotersKeepsTheStream() {
        nodes.kill("n2");
        nodes.kill("n3");

        assertStaysOpen(RECONNECT_TIME);
    }

    private void assertStaysOpen(Duration time) {
        await().during(time).atMost(RestNode.TIMEOUT).until(() -> !client.isClosed());
    }
}
