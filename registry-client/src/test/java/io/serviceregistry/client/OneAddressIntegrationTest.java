package io.serviceregistry.client;

import static io.serviceregistry.proto.v1.ErrorReason.ERROR_REASON_NO_LEADER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.internal.channel.NodeAddress;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.client.testkit.TestResponses;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.KeepAliveResponse;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.testkit.TcpProxy;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a client that knows only a TCP load balancer. Its first connection reaches a node that fails, and never closes it. */
class OneAddressIntegrationTest {

    private final ScriptedNode first = new ScriptedNode("n1");
    private final ScriptedNode second = new ScriptedNode("n2");
    private final TcpProxy balancer =
            new TcpProxy(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), addressOf(first));
    private final RegistryClient client = RegistryClient.builder()
            .addresses("127.0.0.1:" + balancer.address().getPort())
            .learnMembers(false)
            .build();

    @AfterEach
    void close() {
        client.close();
        balancer.close();
        first.close();
        second.close();
    }

    @Test
    void renewalsAndWatchesLeaveANodeWithoutALeader() {
        client.view(ViewQuery.of("orders")).awaitSynced(Duration.ofSeconds(30));
        client.keepRegistered(
                        InstanceSpec.of("orders", "a", "http://h:1")
                                .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(1))),
                        RegistrationOptions.DEFAULT.keptOnClose())
                .awaitRegistered(Duration.ofSeconds(30));

        loseTheLeader();

        await().untilAsserted(() -> {
            assertThat(second.received(KeepAliveRequest.class)).isNotEmpty();
            assertThat(second.received(WatchRequest.class)).isNotEmpty();
            assertThat(first.connections()).isZero();
        });
    }

    @Test
    void aCallLeavesANodeWithoutALeader() {
        AdminCalls.of(client).call(AdminServiceGrpc.getStatusMethod());

        loseTheLeader();

        assertThat(client.discover(ServiceQuery.of("orders")).header().nodeId()).isEqualTo("n2");
    }

    @Test
    void aCallLeavesAHungNode() {
        AdminCalls.of(client).call(AdminServiceGrpc.getStatusMethod());

        balancer.route(addressOf(second));
        first.hang();

        assertThat(client.discover(ServiceQuery.of("orders")).header().nodeId()).isEqualTo("n2");
    }

    private void loseTheLeader() {
        balancer.route(addressOf(second));
        first.script(request -> {
            if (request instanceof KeepAliveRequest renewal) {
                return KeepAliveResponse.newBuilder()
                        .setCorrelationId(renewal.getCorrelationId())
                        .setError(ERROR_REASON_NO_LEADER)
                        .build();
            }
            return request instanceof StatusRequest
                    ? StatusResponse.getDefaultInstance()
                    : TestResponses.notApplied(Status.Code.UNAVAILABLE, "NO_LEADER");
        });
    }

    private static InetSocketAddress addressOf(ScriptedNode node) {
        return new InetSocketAddress("localhost", NodeAddress.of(node.address()).port());
    }
}
