package io.serviceregistry.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.testkit.TcpProxy;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a host name with two addresses, each of which is a TCP load balancer in front of another node. */
class SeveralAddressesIntegrationTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    private final ScriptedNode n1 = new ScriptedNode("n1", 8);
    private final ScriptedNode n2 = new ScriptedNode("n2");
    private final int port = FreePorts.find(1).get(0);
    private final String name = "balancers.test:" + port;
    private final TcpProxy first = balancer("127.0.0.2", n1);
    private final TcpProxy second = balancer("127.0.0.3", n2);
    private final NodeChannelPool channels =
            new NodeChannelPool(List.of(), Runnable::run, null, null, options -> {}, host -> new InetAddress[] {
                first.address().getAddress(), second.address().getAddress()
            });

    @AfterEach
    void close() {
        channels.close();
        first.close();
        second.close();
        n1.close();
        n2.close();
    }

    @Test
    void aFrozenAddressDelaysOnlyTheFirstConnection() {
        first.cut();
        assertThat(respondingNode()).isEqualTo("n2");

        first.heal();
        channels.closeAllExcept(List.of());

        assertThat(respondingNode()).isEqualTo("n2");
    }

    @Test
    void aLateHandshakeStillWinsIfTheNextAddressIsNoFaster() {
        first.cut();
        second.cut();
        CompletableFuture<?> handshake = channels.connect(name);
        await().until(second::hasConnections);

        first.heal();

        assertThat(handshake).succeedsWithin(TIMEOUT);
        assertThat(respondingNode()).isEqualTo("n1");
        assertThat(first.acceptedConnections()).isEqualTo(1);
        assertThat(channels.streamLimit(name)).isEqualTo(8);
    }

    @Test
    void aReplacementGoesToAnotherAddressEvenIfTheCurrentOneAcceptsConnections() {
        String former = respondingNode();
        CompletableFuture<Boolean> replaced = new CompletableFuture<>();

        channels.replaceIf(name, TIMEOUT.toNanos(), status -> true, () -> replaced.complete(true));

        assertThat(replaced).succeedsWithin(TIMEOUT);
        assertThat(respondingNode()).isNotEqualTo(former);
    }

    @Test
    void aLostConnectionIsReplacedByTheNextCall() {
        second.cut();
        assertThat(respondingNode()).isEqualTo("n1");
        second.heal();
        ManagedChannel channel = Objects.requireNonNull(channels.channelTo(name));

        first.reject();
        await().until(() -> channel.getState(false) == ConnectivityState.IDLE);

        assertThat(respondingNode()).isEqualTo("n2");
    }

    @Test
    void aCallFailsWithTheCauseOnceEveryAddressHasFailed() {
        first.reject();
        second.reject();

        assertThatThrownBy(this::respondingNode).hasRootCauseInstanceOf(ConnectException.class);
    }

    private String respondingNode() {
        return channels.send(
                        name, AdminServiceGrpc.getStatusMethod(), StatusRequest.getDefaultInstance(), TIMEOUT.toNanos())
                .join()
                .getHeader()
                .getNodeId();
    }

    private TcpProxy balancer(String host, ScriptedNode node) {
        return new TcpProxy(
                new InetSocketAddress(host, port),
                new InetSocketAddress(
                        "localhost", NodeAddress.of(node.address()).port()));
    }
}
