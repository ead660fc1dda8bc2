package io.serviceregistry.node.net.listener;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ListenerSettingsTest {

    @Test
    void waitsUntilTheSelectorOfAClosedServerReleasesThePort() throws Exception {
        InetSocketAddress address =
                new InetSocketAddress("127.0.0.1", FreePorts.find(1).get(0));
        ListenerSettings listener = new ListenerSettings(
                "peer",
                address,
                PlaintextFixtures.TLS,
                PlaintextFixtures.quotas().peer());
        try (Selector selector = Selector.open()) {
            try (ServerSocketChannel server = ServerSocketChannel.open()) {
                server.bind(address).configureBlocking(false).register(selector, SelectionKey.OP_ACCEPT);
            }
            listener.awaitFree(Duration.ofMillis(10));
            assertThatThrownBy(listener::requireFree).hasMessageContaining("peer");

            Thread starter = new Thread(() -> listener.awaitFree(Duration.ofMinutes(1)));
            starter.start();
            await().until(() -> starter.getState() == Thread.State.TIMED_WAITING);
            selector.selectNow();
            await().until(() -> !starter.isAlive());
        }
        assertThatCode(listener::requireFree).doesNotThrowAnyException();
    }
}
