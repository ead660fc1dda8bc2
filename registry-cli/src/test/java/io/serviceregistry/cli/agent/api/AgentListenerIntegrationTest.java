package io.serviceregistry.cli.agent.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AgentListenerIntegrationTest {
    private final List<String> log = new ArrayList<>();
    private final List<Socket> sockets = new ArrayList<>();
    private final AgentListener listener = new AgentListener(
            "test API", "test-api", new AgentListenAddresses("--bind", List.of(), List.of()), log::add);

    @AfterEach
    void close() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
        listener.close();
    }

    @Test
    void theLimitCountsOnlyOpenConnections() throws Exception {
        BlockingQueue<Boolean> rejected = new LinkedBlockingQueue<>();
        URI url = URI.create(listener.listen(0, channel -> rejected.add(listener.hasTooManyConnections())));

        for (int count = 1; count <= AgentListener.MAX_CONNECTIONS + 1; count++) {
            sockets.add(new Socket(url.getHost(), url.getPort()));
            assertThat(rejected.take()).isEqualTo(count > AgentListener.MAX_CONNECTIONS);
        }

        sockets.get(0).close();
        await().untilAsserted(() -> assertThat(listener.hasTooManyConnections()).isFalse());
    }

    @Test
    void anErrorClosesTheConnectionAndIsLoggedUnlessTheCallerHasLeft() {
        var reset = new EmbeddedChannel();
        var broken = new EmbeddedChannel();

        listener.closeAfterError(reset, new IOException("reset"));
        listener.closeAfterError(broken, new IllegalStateException("bug"));

        assertThat(List.of(reset, broken)).noneMatch(EmbeddedChannel::isOpen);
        assertThat(log)
                .containsExactly(
                        "Closed a connection to the test API after an error: java.lang.IllegalStateException: bug");
    }
}
