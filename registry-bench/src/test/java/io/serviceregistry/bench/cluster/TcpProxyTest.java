package io.serviceregistry.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.testkit.LinkConditions;
import io.serviceregistry.testkit.TcpProxy;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TcpProxyTest {
    private static final long DELAY_MILLIS = 60;

    private static InetSocketAddress anyPort() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    }

    private static ServerSocket server() throws IOException {
        ServerSocket server = new ServerSocket();
        server.bind(anyPort());
        return server;
    }

    private static InetSocketAddress addressOf(ServerSocket server) {
        return (InetSocketAddress) server.getLocalSocketAddress();
    }

    private static TcpProxy relay(ServerSocket server) {
        return TcpProxy.to(addressOf(server), LinkConditions.delayedWithJitter(Duration.ofMillis(DELAY_MILLIS), 1));
    }

    private static Socket connect(TcpProxy relay) throws IOException {
        InetSocketAddress at = relay.address();
        return new Socket(at.getAddress(), at.getPort());
    }

    @Test
    void delaysBothDirections() throws IOException {
        try (ServerSocket server = server();
                TcpProxy relay = relay(server);
                Socket near = connect(relay);
                Socket far = server.accept()) {
            long startNanos = System.nanoTime();

            near.getOutputStream().write(1);
            far.getOutputStream().write(far.getInputStream().read() + 1);

            assertThat(near.getInputStream().read()).isEqualTo(2);
            assertThat(relay.receivedBytes()).isEqualTo(2);
            assertThat(System.nanoTime() - startNanos)
                    .isGreaterThanOrEqualTo(TimeUnit.MILLISECONDS.toNanos(2 * DELAY_MILLIS));
        }
    }

    @Test
    void forwardsAllDataInOrderBeforeClosing() throws IOException {
        byte[] data = new byte[1_000_000];
        new Random(1).nextBytes(data);
        try (ServerSocket server = server();
                TcpProxy relay = relay(server);
                Socket near = connect(relay);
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
        try (TcpProxy relay = TcpProxy.to(unbound);
                Socket near = connect(relay)) {
            assertThat(near.getInputStream().read()).isEqualTo(-1);
        }
    }

    @Test
    void deliversTheDataOfAPartitionAfterItHeals() throws IOException {
        try (ServerSocket server = server();
                TcpProxy relay = TcpProxy.to(addressOf(server));
                Socket near = connect(relay);
                Socket far = server.accept()) {
            relay.cut();
            near.getOutputStream().write(7);
            far.setSoTimeout(100);
            assertThatThrownBy(() -> far.getInputStream().read()).isInstanceOf(SocketTimeoutException.class);

            relay.heal();

            far.setSoTimeout(0);
            assertThat(far.getInputStream().read()).isEqualTo(7);
        }
    }

    @Test
    void limitsTheBandwidthAndTheBytesOfAConnection() throws IOException {
        long startNanos = System.nanoTime();
        try (ServerSocket server = server();
                TcpProxy relay = TcpProxy.to(addressOf(server), LinkConditions.throttled(50_000, 10_000));
                Socket near = connect(relay);
                Socket far = server.accept()) {
            near.getOutputStream().write(new byte[20_000]);

            assertThat(far.getInputStream().readAllBytes().length).isBetween(10_000, 12_000);
            assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThanOrEqualTo(Duration.ofMillis(200));
        }
    }

    @Test
    void forwardsNoConnectionThatArrivesWhileItCloses() throws IOException {
        try (ServerSocket server = server()) {
            for (int i = 0; i < 50; i++) {
                TcpProxy relay = relay(server);
                InetSocketAddress at = relay.address();
                connect(relay).close();
                server.accept().close();

                relay.reject();

                assertThatThrownBy(() -> {
                            try (Socket late = new Socket(at.getAddress(), at.getPort())) {
                                late.setSoTimeout(10_000);
                                new DataInputStream(late.getInputStream()).readByte();
                            }
                        })
                        .isInstanceOfAny(SocketException.class, EOFException.class);
            }
        }
    }

    @Test
    void namesTheAddressIfBindFails() throws IOException {
        try (ServerSocket server = server()) {
            InetSocketAddress taken = addressOf(server);

            assertThatThrownBy(() -> new TcpProxy(taken, taken))
                    .hasMessageContaining("failed to bind the proxy to " + taken);
        }
    }

    @Test
    void rejectsAZeroDelay() {
        assertThatThrownBy(() -> LinkConditions.delayed(Duration.ZERO))
                .hasMessageContaining("delay: PT0S (expected: >= 1 ms)");
    }
}
