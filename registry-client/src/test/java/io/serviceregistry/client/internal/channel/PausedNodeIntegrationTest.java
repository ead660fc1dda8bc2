package io.serviceregistry.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.ChannelOption;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.testkit.TcpProxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests writes to a node that does not read from its socket for a while. */
class PausedNodeIntegrationTest {
    /** The socket buffers of the loopback interface exceed the flow-control window, unlike those of a new connection over a network. */
    private static final int SEND_BUFFER_BYTES = 16 << 10;

    private final ScriptedNode node = new ScriptedNode("n1");
    private final TcpProxy network = TcpProxy.to(
            new InetSocketAddress("localhost", NodeAddress.of(node.address()).port()));
    private final NodeChannelPool channels = new NodeChannelPool(
            List.of(),
            Runnable::run,
            null,
            null,
            options -> options.withOption(ChannelOption.SO_SNDBUF, SEND_BUFFER_BYTES));

    @AfterEach
    void close() {
        channels.close();
        network.close();
        node.close();
    }

    @Test
    void aWriteThatArrivesAfterItsDeadlineWasNotReportedAsUnsent() {
        deregister(0, Duration.ofSeconds(20)).join();
        network.cut();
        List<CompletableFuture<Long>> calls = IntStream.rangeClosed(1, 200)
                .mapToObj(lease -> deregister(lease, Duration.ofSeconds(1))
                        .handle((response, error) -> ((AttemptFailure) error).sent() ? -1L : lease))
                .toList();
        List<Long> unsent = calls.stream().map(CompletableFuture::join).toList();

        network.heal();
        deregister(201, Duration.ofSeconds(20)).join();

        await().until(() -> node.received(DeregisterRequest.class).size() > 2);
        assertThat(node.received(DeregisterRequest.class))
                .extracting(DeregisterRequest::getLeaseId)
                .doesNotContainAnyElementsOf(unsent);
    }

    private CompletableFuture<?> deregister(long leaseId, Duration timeout) {
        DeregisterRequest request = DeregisterRequest.newBuilder()
                .setLeaseId(leaseId)
                .setKey(InstanceKey.newBuilder().setInstanceId("i".repeat(4_000)))
                .build();
        return channels.send(
                network.hostAndPort(), RegistrationServiceGrpc.getDeregisterMethod(), request, timeout.toNanos());
    }
}
