package io.serviceregistry.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BearerTokenTest {
    @Test
    void sendsNoTokenInPlaintextToANonLoopbackHost() {
        try (ScriptedNode node = new ScriptedNode("n1");
                NodeChannelPool channels = new NodeChannelPool(
                        List.of(),
                        Runnable::run,
                        null,
                        BearerToken.of(() -> "secret"),
                        options -> {},
                        host -> InetAddress.getAllByName("localhost"))) {
            CompletableFuture<?> answer = channels.send(
                    node.address().replace("localhost", "registry.test"),
                    AdminServiceGrpc.getStatusMethod(),
                    StatusRequest.getDefaultInstance(),
                    TimeUnit.MINUTES.toNanos(1));

            assertThatThrownBy(answer::join).hasMessageContaining("a token requires TLS");
            assertThat(node.received(Object.class)).isEmpty();
        }
    }

    @Test
    void detectsLoopbackWithoutALookup() {
        assertThat(Stream.of("LOCALHOST.:1", "127.0.0.2:1", "[::1]:1").map(NodeAddress::of))
                .allMatch(NodeAddress::isLoopback);
        assertThat(Stream.of("localhost.test:1", "127.0.0.1.test:1", "10.0.0.1:1")
                        .map(NodeAddress::of))
                .noneMatch(NodeAddress::isLoopback);
    }
}
