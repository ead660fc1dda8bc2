package io.serviceregistry.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.internal.port.FreePorts;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class DelayProxyTest {
    private static final long DELAY_MILLIS = 60;

    private static InetSocketAddress anyPort() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    private static ServerSocket server() throws IOException {
        ServerSocket server = new ServerSocket();
        server.bind(anyPort());
        return server;
    }

    private static DelayProxy relay() {
        return new DelayProxy(Duration.ofMillis(DELAY_MILLIS), 1);
    }

    private static Socket connect(DelayProxy relay, ServerSocket server) throws IOException {
        InetSocketAddress at = relay.listen(anyPort(), (InetSocketAddress) server.getLocalSocketAddress());
        return new Socket(at.getAddress(), at.getPort());
    }

    @Test
    void delaysBothDirections() throws IOException {
        try (ServerSocket server = server();
                DelayProxy relay = relay();
                Socket near = connect(relay, server);
                Socket far = server.accept()) {
            long startNanos = System.nanoTime();

            near.getOutputStream().write(1);
            far.getOutputStream().write(far.getInputStream().read() + 1);

            assertThat(near.getInputStream().read()).isEqualTo(2);
            assertThat(System.nanoTime() - startNanos)
                    .isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(2 * DELAY_MILLIS));
        }
    }

    @Test
    void forwardsAllDataInOrderBeforeClosing() throws IOException {
        byte[] data = new byte[1_000_000];
        new Random(1).nextBytes(data);
        try (ServerSocket server = server();
                DelayProxy relay = relay();
                Socket near = connect(relay, server);
                Socket far = server.accept()) {
            for (int at = 0; at < data.length; at += 10_000) {
                near.getOutputStream().write(data, at, 10_000);
            }
            near.close();

            assertThat(Arrays.equals(data, far.getInputStream().readAllBytes())).isTrue();
        }
    }

    @Test
    void closesTheConnectionIfTheServerIsDown() throws IOException {
        InetSocketAddress unbound = new InetSocketAddress(
                InetAddress.getLoopbackAddress(), FreePorts.find(1).get(0));
        try (DelayProxy relay = relay()) {
            InetSocketAddress at = relay.listen(anyPort(), unbound);
            try (Socket near = new Socket(at.getAddress(), at.getPort());
                    InputStream data = near.getInputStream()) {
                assertThat(data.read()).isEqualTo(-1);
            }
        }
    }

    @Test
    void namesTheAddressIfBindFails() throws IOException {
        try (ServerSocket server = server();
                DelayProxy relay = relay()) {
            InetSocketAddress taken = (InetSocketAddress) server.getLocalSocketAddress();

            assertThatThrownBy(() -> relay.listen(taken, taken))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessageContaining("failed to bind the proxy to " + taken);
        }
    }

    @Test
    void rejectsAZeroDelay() {
        assertThatThrownBy(() -> new DelayProxy(Duration.ZERO, 1))
                .hasMessageContaining("delay: PT0S (expected: >= 1 ms)");
    }
}
