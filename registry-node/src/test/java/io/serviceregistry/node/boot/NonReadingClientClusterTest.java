package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.net.limits.PortLimits;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests backpressure on a client that keeps sending but never reads. All timeouts of the node are too long to fire. */
@SuppressWarnings("NullAway.Init") // initialized in @BeforeAll
@LongForm
class NonReadingClientClusterTest {
    /** Number of 16 KiB writes, which together are several times larger than the buffers of both sockets. */
    private static final int ROUNDS = 4_000;

    private static final int UNKNOWN_FRAME = 0x7F;

    private static NodeWithLowLimits node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Duration never = Duration.ofMinutes(10);
        node = new NodeWithLowLimits(directory, new PortLimits(100, 100, 100, 100, 100, 1 << 20, never, never, never));
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "HTTP"})
    void stopsReadingFromAClientThatRequestsKeyUpdatesWithoutReading(PortType port) throws Exception {
        try (SSLSocket socket = node.dialWithCertificate(port, Instant.now().plus(Duration.ofDays(1)))) {
            socket.setSoLinger(true, 0); // otherwise close waits for the blocked write
            RawConnection connection = new RawConnection(socket).handshake();
            fillSocketBuffers(port, connection);
            AtomicInteger sent = new AtomicInteger();
            FutureTask<Void> sending = new FutureTask<>(() -> {
                while (sent.incrementAndGet() < ROUNDS) {
                    socket.startHandshake(); // in TLS 1.3, sends a KeyUpdate that requests one in return
                    if (port == PortType.HTTP) {
                        connection.sendText("\0\0\10\6\0\0\0\0\0any ping".repeat(960));
                    } else {
                        connection.send(UNKNOWN_FRAME, 0, 0, new byte[RawConnection.FRAME_BYTES]);
                    }
                }
                return null;
            });
            new Thread(sending, "frozen-caller").start();

            AtomicInteger seen = new AtomicInteger(-1);
            await().pollInterval(Duration.ofMillis(400))
                    .atMost(NodeWithLowLimits.TIMEOUT.multipliedBy(4))
                    .untilAsserted(() -> assertThat(seen.getAndSet(sent.get())).isEqualTo(seen.get()));

            assertThat(sending).as("after %s rounds", sent).isNotDone();
        }
        node.assertServesOthers();
    }

    /** Requests more response data than the socket buffers hold. On the HTTP port, the test's pings have that effect instead. */
    private static void fillSocketBuffers(PortType port, RawConnection connection) throws IOException {
        if (port == PortType.GRPC) {
            connection.initialWindow(1 << 30).send(RawConnection.WINDOW_UPDATE, 0, 1 << 30);
            int stream = connection.openStream(
                    "/" + ServerReflectionGrpc.getServerReflectionInfoMethod().getFullMethodName());
            byte[] request = RawConnection.framed(ServerReflectionRequest.newBuilder()
                    .setFileContainingSymbol(RegistrationServiceGrpc.SERVICE_NAME)
                    .build());
            for (int i = 0; i < 4_000; i++) {
                connection.send(RawConnection.DATA, 0, stream, request);
            }
        }
    }
}
