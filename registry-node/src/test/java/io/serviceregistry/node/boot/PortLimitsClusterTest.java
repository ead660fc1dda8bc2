package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.net.limits.PortLimitKind;
import io.serviceregistry.node.net.limits.PortLimits;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the count and size limits of all four ports. After each test, the node must still serve well-behaved clients. */
@SuppressWarnings("NullAway.Init") // initialized in @BeforeAll
class PortLimitsClusterTest {
    private static final int CONNECTIONS = 6;
    private static final int PER_ADDRESS = 4;
    private static final int HANDSHAKES = 8;
    private static final int CALLS = 20;
    private static final int RESETS = 30;

    private static NodeWithLowLimits node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Duration never = Duration.ofMinutes(10);
        node = new NodeWithLowLimits(
                directory,
                new PortLimits(CONNECTIONS, PER_ADDRESS, HANDSHAKES, CALLS, RESETS, 2 << 20, never, never, never));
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
    @EnabledOnOs(OS.LINUX)
    void aFullNodeRejectsClientsButServesProbesAndPeers() throws Exception {
        for (int i = 0; i < CONNECTIONS; i++) {
            node.dialFrom(2 + i, i % 2 == 0 ? PortType.GRPC : PortType.HTTP).handshake();
        }

        assertClientsAreRejected("this node accepts at most 6 connections (limits.max-connections,");
        assertThat(node.get("/livez")).startsWith("HTTP/1.1 200");
        assertThat(node.get("/metrics"))
                .contains(
                        "registry_port_connections{port=\"clients\"} 6.0",
                        "registry_port_refusals_total{limit=\"connections\",port=\"clients\"} 4.0");
        node.dial(PortType.PEER).handshake();
        node.dial(PortType.RAFT).handshake();
    }

    @Test
    void limitsClientConnectionsPerAddress() throws Exception {
        for (int i = 0; i < PER_ADDRESS; i++) {
            node.dial(PortType.GRPC).handshake();
        }

        assertClientsAreRejected(
                "this node accepts at most 4 connections per address (limits.max-connections-per-address,");
    }

    @ParameterizedTest
    @EnumSource(names = {"PEER", "RAFT"})
    @EnabledOnOs(OS.LINUX)
    void acceptsAMemberIfPlaintextConnectionsUseAllSlots(PortType port) throws Exception {
        for (int i = 0; i < CONNECTIONS; i++) {
            node.dialFrom(2 + i, port).handshake();
        }

        assertThatThrownBy(() -> node.dial(port).handshake().ping())
                .isInstanceOfAny(EOFException.class, SocketException.class);
        node.dialAsMember(port).handshake().ping();
        assertThat(node.rejections(port, PortLimitKind.CONNECTIONS)).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"PEER", "RAFT"})
    @EnabledOnOs(OS.LINUX)
    void limitsPeerConnectionsPerAddress(PortType port) throws Exception {
        long before = node.rejections(port, PortLimitKind.CONNECTIONS_PER_ADDRESS);
        for (int i = 0; i < PER_ADDRESS; i++) {
            node.dial(port).handshake();
        }

        assertThatThrownBy(() -> node.dial(port).handshake().ping())
                .isInstanceOfAny(EOFException.class, SocketException.class);
        node.dialFrom(2, port).handshake().ping();
        node.dialAsMember(port).handshake().ping();
        assertThat(node.rejections(port, PortLimitKind.CONNECTIONS_PER_ADDRESS)).isEqualTo(before + 1);
    }

    @ParameterizedTest
    @EnumSource
    void evictsTheOldestIncompleteHandshake(PortType port) throws Exception {
        long before = node.rejections(port, PortLimitKind.HANDSHAKES);
        RawConnection oldest = node.dial(port);
        for (int i = 1; i < 3 * HANDSHAKES; i++) {
            node.dial(port);
        }

        node.dialAsMember(port).handshake();

        assertThat(oldest.awaitClose()).isEmpty();
        assertThat(node.rejections(port, PortLimitKind.HANDSHAKES) - before).isGreaterThan(2 * HANDSHAKES);
    }

    @ParameterizedTest
    @EnumSource
    void rejectsAStreamOverTheLimit(PortType port) throws Exception {
        RawConnection connection = node.dial(port).handshake();
        for (int i = 0; i <= CALLS; i++) {
            connection.openStream(NodeWithLowLimits.path(port));
        }

        assertThat(connection.nextReset()).isEqualTo(RawConnection.REFUSED_STREAM);
    }

    @Test
    void closesAConnectionWithTooManyPipelinedRequests() throws Exception {
        long before = node.rejections(PortType.HTTP, PortLimitKind.FLOOD);

        node.dial(PortType.HTTP)
                .sendText("GET /v1/namespaces HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n".repeat(CALLS + 1))
                .awaitClose();

        assertThat(node.rejections(PortType.HTTP, PortLimitKind.FLOOD)).isGreaterThan(before);
    }

    @ParameterizedTest
    @EnumSource
    void closesAConnectionWithTooManyResets(PortType port) throws Exception {
        assertResetsAreLimited(port, RawConnection.RESET, RawConnection.CANCEL);
    }

    @ParameterizedTest
    @EnumSource
    void countsResetsThatAClientProvokes(PortType port) throws Exception {
        assertResetsAreLimited(port, RawConnection.WINDOW_UPDATE, Integer.MAX_VALUE);
    }

    /** Excludes the HTTP port, which responds to any number of pings as long as the client reads the responses. */
    @ParameterizedTest
    @EnumSource(names = {"GRPC", "PEER", "RAFT"})
    void closesAConnectionOnAPingFlood(PortType port) throws Exception {
        long before = node.rejections(port, PortLimitKind.FLOOD);
        RawConnection connection = node.dial(port).handshake();

        connection.sendText("\0\0\10\6\0\0\0\0\0any ping".repeat(100));

        assertThat(connection.nextGoAway()).isEqualTo(RawConnection.ENHANCE_YOUR_CALM);
        connection.awaitClose();
        assertThat(node.rejections(port, PortLimitKind.FLOOD)).isGreaterThan(before);
    }

    @ParameterizedTest
    @EnumSource
    void closesAConnectionWithOversizedHeaders(PortType port) throws Exception {
        RawConnection connection = node.dial(port).handshake();
        connection.send(RawConnection.HEADERS, 0, 1, new byte[RawConnection.FRAME_BYTES]);
        for (int i = 0; i < (port == PortType.HTTP ? 5 : 2); i++) {
            connection.send(RawConnection.CONTINUATION, 0, 1, new byte[RawConnection.FRAME_BYTES]);
        }

        assertThat(connection.awaitClose()).contains("Header size exceeded max allowed size");
    }

    @ParameterizedTest
    @EnumSource
    void closesAConnectionOnEmptyContinuationFrames(PortType port) throws Exception {
        RawConnection connection = node.dial(port).handshake();
        connection.send(RawConnection.HEADERS, 0, 1, new byte[0]);
        connection.sendText("\0\0\0\t\0\0\0\0\1".repeat(100));

        assertThat(connection.nextGoAway()).isEqualTo(RawConnection.ENHANCE_YOUR_CALM);
    }

    @Test
    void httpErrorsNameTheSizeOrNestingLimit() throws Exception {
        assertThat(node.get("/" + "a".repeat(33 << 10))).contains(" 414 ", "32 KiB");
        assertThat(node.post("a: " + "a".repeat(33 << 10) + "\r\n\r\n")).contains(" 431 ", "32 KiB");
        assertThat(node.post("content-length: 1048577\r\n\r\n" + " ".repeat(1_048_577)))
                .contains(" 413 ", "limits.max-request-size");
        assertThat(node.post("content-length: 100000\r\n\r\n" + "[".repeat(100_000)))
                .contains(" 400 ", "at most 64 deep");
    }

    @ParameterizedTest
    @CsvSource({"GRPC, 1", "PEER, 8", "RAFT, 16"})
    void rejectsAnOversizedMessageEvenIfCompressed(PortType port, int mebibytes) {
        byte[] message = UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(15, ByteString.copyFrom(new byte[mebibytes << 20]))
                .build()
                .toByteArray();

        assertThatThrownBy(() -> node.call(port, message, "identity"))
                .hasMessageContaining("exceeds maximum size " + (mebibytes << 20));
        // gRPC stops decompressing at the limit. Only the client port reports the reason.
        assertThatThrownBy(() -> node.call(port, message, "gzip"))
                .hasMessageStartingWith(port == PortType.GRPC ? "RESOURCE_EXHAUSTED" : "UNKNOWN");
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "PEER", "RAFT"})
    void rejectsATooDeeplyNestedMessage(PortType port) {
        // The two characters are the protobuf start-group and end-group tags of field 15.
        byte[] groups = ("{".repeat(101) + "|".repeat(101)).getBytes(StandardCharsets.US_ASCII);

        assertThatThrownBy(() -> node.call(port, groups, "identity"))
                .hasMessageMatching("(UNKNOWN|INTERNAL|INVALID_ARGUMENT).*");
    }

    private static void assertResetsAreLimited(PortType port, int frame, int content) throws IOException {
        long before = node.rejections(port, PortLimitKind.FLOOD);
        RawConnection connection = node.dial(port).handshake();
        for (int i = 0; i < RESETS; i++) {
            connection.send(frame, connection.openStream(NodeWithLowLimits.path(port)), content);
            connection.ping();
        }

        connection.send(frame, connection.openStream(NodeWithLowLimits.path(port)), content);

        assertThat(connection.nextGoAway()).isEqualTo(RawConnection.ENHANCE_YOUR_CALM);
        connection.awaitClose();
        assertThat(node.rejections(port, PortLimitKind.FLOOD)).isEqualTo(before + 1);
    }

    private static void assertClientsAreRejected(String why) throws IOException {
        assertThatThrownBy(() -> node.call(PortType.GRPC, new byte[0], "identity"))
                .hasMessageStartingWith("UNAVAILABLE: NOT_READY: " + why);
        assertThat(node.get("/v1/namespaces")).contains(" 503 ", "OVERLOADED", why);
    }
}
