package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.config.Port;
import io.serviceregistry.node.connection.Limit;
import io.serviceregistry.node.connection.PortLimits;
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
class SlowCallersClusterTest {
    private static final String HEAD = " HTTP/1.1\r\nhost: 127.0.0.1\r\n";

    private static LimitedNode node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = new LimitedNode(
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
    void whoDoesNotGreetOrDoesNotFinishHisHeadersIsClosed() throws Exception {
        List<Wire> slow = new ArrayList<>();
        for (Port port : Port.values()) {
            slow.add(node.dial(port));
            slow.add(node.dial(port).text("\26\3\1")); // the first bytes of a TLS handshake
            slow.add(node.dial(port).text("PRI * HT"));
            Wire inHeaders = node.dial(port).greet();
            inHeaders.begin(LimitedNode.path(port));
            inHeaders.send(Wire.HEADERS, 0, 3, new byte[1]);
            slow.add(inHeaders);
        }
        slow.add(node.dial(Port.HTTP).text("GET /livez" + HEAD));

        for (Wire wire : slow) {
            wire.awaitClose();
        }

        assertThat(Port.values())
                .allSatisfy(port ->
                        assertThat(node.refusals(port, Limit.HANDSHAKE_TIME)).isGreaterThanOrEqualTo(3));
    }

    @Test
    void headersThatTrickleInAreCutOffInALaterRequestToo() throws Exception {
        Wire wire = node.dial(Port.HTTP).text("GET /livez" + HEAD + "\r\nGET /");

        await().atMost(LimitedNode.LONG)
                .untilAsserted(() -> assertThatThrownBy(() -> wire.text("a")).isInstanceOf(SocketException.class));
    }

    @Test
    void aBodyThatDoesNotComeEndsItsRequest() throws Exception {
        Wire http1 = node.dial(Port.HTTP).text("POST /register" + HEAD + "content-length: 9\r\n\r\n{");
        Wire http2 = node.dial(Port.HTTP).greet();
        http2.begin(LimitedNode.path(Port.HTTP));
        Wire grpc = node.dial(Port.GRPC).greet();
        grpc.begin("/" + RegistrationServiceGrpc.getKeepAliveMethod().getFullMethodName());
        grpc.begin(LimitedNode.path(Port.GRPC));

        assertThat(grpc.nextReset()).isEqualTo(Wire.CANCEL);
        grpc.send(Wire.WINDOW_UPDATE, 1, Integer.MAX_VALUE);
        assertThat(grpc.nextReset()).as("the stream of renewals was still open").isEqualTo(Wire.FLOW_CONTROL_ERROR);
        assertThat(StandardCharsets.UTF_8.decode(http2.next(Wire.DATA)).toString())
                .contains("timed out reading the body");
        assertThat(http1.answer()).contains(" 408 ", "timed out reading the body");
    }

    @Test
    void aConnectionWithoutCallsIsAskedToLeave() throws Exception {
        Map<Port, Wire> idle = new EnumMap<>(Port.class);
        for (Port port : Port.values()) {
            idle.put(port, node.dial(port).greet());
        }

        assertThat(idle.values())
                .allSatisfy(wire -> assertThat(wire.nextGoAway()).isZero());
    }
}
