package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.net.limits.PortLimitKind;
import io.serviceregistry.node.net.limits.PortLimits;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the timeouts of all four ports. Each test runs its slow clients concurrently. Afterwards the node must still serve others. */
@SuppressWarnings("NullAway.Init") // initialized in @BeforeAll
@LongForm
class SlowClientsClusterTest {
    private static final String HEAD = " HTTP/1.1\r\nhost: 127.0.0.1\r\n";

    private static NodeWithLowLimits node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new NodeWithLowLimits(
                directory,
                new PortLimits(
                        100,
                        100,
                        100,
                        100,
                        100,
                        1 << 20,
                        Duration.ofSeconds(2),
                        Duration.ofSeconds(3),
                        Duration.ofMillis(3_500)));
    }

    @AfterEach
    void othersAreServed() throws Exception {
        node.assertServesOthers();
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    @Test
    void closesConnectionsWithAnIncompleteHandshakeOrHeaders() throws Exception {
        List<RawConnection> slow = new ArrayList<>();
        for (PortType port : PortType.values()) {
            slow.add(node.dial(port));
            slow.add(node.dial(port).sendText("\26\3\1")); // the first bytes of a TLS handshake
            slow.add(node.dial(port).sendText("PRI * HT"));
            RawConnection inHeaders = node.dial(port).handshake();
            inHeaders.openStream(NodeWithLowLimits.path(port));
            inHeaders.send(RawConnection.HEADERS, 0, 3, new byte[1]);
            slow.add(inHeaders);
        }
        slow.add(node.dial(PortType.HTTP).sendText("GET /livez" + HEAD));

        for (RawConnection connection : slow) {
            connection.awaitClose();
        }

        assertThat(PortType.values())
                .allSatisfy(port -> assertThat(node.rejections(port, PortLimitKind.HANDSHAKE_TIME))
                        .isGreaterThanOrEqualTo(3));
    }

    @Test
    void timesOutSlowHeadersOfALaterRequest() throws Exception {
        RawConnection connection = node.dial(PortType.HTTP).sendText("GET /livez" + HEAD + "\r\nGET /");

        await().atMost(NodeWithLowLimits.TIMEOUT)
                .untilAsserted(
                        () -> assertThatThrownBy(() -> connection.sendText("a")).isInstanceOf(SocketException.class));
    }

    @Test
    void timesOutARequestWhoseBodyDoesNotArrive() throws Exception {
        RawConnection http1 = node.dial(PortType.HTTP).sendText("POST /register" + HEAD + "content-length: 9\r\n\r\n{");
        RawConnection http2 = node.dial(PortType.HTTP).handshake();
        http2.openStream(NodeWithLowLimits.path(PortType.HTTP));
        RawConnection grpc = node.dial(PortType.GRPC).handshake();
        grpc.openStream("/" + RegistrationServiceGrpc.getKeepAliveMethod().getFullMethodName());
        grpc.openStream(NodeWithLowLimits.path(PortType.GRPC));

        assertThat(grpc.nextReset()).isEqualTo(RawConnection.CANCEL);
        grpc.send(RawConnection.WINDOW_UPDATE, 1, Integer.MAX_VALUE);
        assertThat(grpc.nextReset())
                .as("the stream of renewals was still open")
                .isEqualTo(RawConnection.FLOW_CONTROL_ERROR);
        assertThat(StandardCharsets.UTF_8.decode(http2.next(RawConnection.DATA)).toString())
                .contains("timed out reading the body");
        assertThat(http1.readResponse()).contains(" 408 ", "timed out reading the body");
    }

    @Test
    void sendsGoAwayOnAnIdleConnection() throws Exception {
        Map<PortType, RawConnection> idle = new EnumMap<>(PortType.class);
        for (PortType port : PortType.values()) {
            idle.put(port, node.dial(port).handshake());
        }

        assertThat(idle.values())
                .allSatisfy(connection -> assertThat(connection.nextGoAway()).isZero());
    }
}
