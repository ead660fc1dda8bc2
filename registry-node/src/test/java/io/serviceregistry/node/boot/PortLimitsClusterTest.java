package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.serviceregistry.node.config.Port;
import io.serviceregistry.node.connection.Limit;
import io.serviceregistry.node.connection.PortLimits;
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

    private static LimitedNode node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Duration never = Duration.ofMinutes(10);
        node = new LimitedNode(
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
    void aFullNodeTellsClientsWhyAndServesProbesAndMembers() throws Exception {
        for (int i = 0; i < CONNECTIONS; i++) {
            node.dialFrom(2 + i, i % 2 == 0 ? Port.GRPC : Port.HTTP).greet();
        }

        assertClientsAreTold("this node accepts at most 6 connections (limits.max-connections,");
        assertThat(node.get("/livez")).startsWith("HTTP/1.1 200");
        assertThat(node.get("/metrics"))
                .contains(
                        "registry_port_connections{port=\"clients\"} 6.0",
                        "registry_port_refusals_total{limit=\"connections\",port=\"clients\"} 4.0");
        node.dial(Port.PEER).greet();
        node.dial(Port.RAFT).greet();
    }

    @Test
    void oneAddressDoesNotGetAllSeats() throws Exception {
        for (int i = 0; i < PER_ADDRESS; i++) {
            node.dial(Port.GRPC).greet();
        }

        assertClientsAreTold(
                "this node accepts at most 4 connections per address (limits.max-connections-per-address,");
    }

    @ParameterizedTest
    @EnumSource(names = {"PEER", "RAFT"})
    @EnabledOnOs(OS.LINUX)
    void aMemberGetsInWherePlaintextHasTakenAllSeats(Port port) throws Exception {
        for (int i = 0; i < CONNECTIONS; i++) {
            node.dialFrom(2 + i, port).greet();
        }

        assertThatThrownBy(() -> node.dial(port).greet().ping())
                .isInstanceOfAny(EOFException.class, SocketException.class);
        node.dialAsMember(port).greet().ping();
        assertThat(node.refusals(port, Limit.CONNECTIONS)).isOne();
    }

    @ParameterizedTest
    @EnumSource(names = {"PEER", "RAFT"})
    @EnabledOnOs(OS.LINUX)
    void oneAddressDoesNotGetAllSeatsOfNodes(Port port) throws Exception {
        long before = node.refusals(port, Limit.CONNECTIONS_PER_ADDRESS);
        for (int i = 0; i < PER_ADDRESS; i++) {
            node.dial(port).greet();
        }

        assertThatThrownBy(() -> node.dial(port).greet().ping())
                .isInstanceOfAny(EOFException.class, SocketException.class);
        node.dialFrom(2, port).greet().ping();
        node.dialAsMember(port).greet().ping();
        assertThat(node.refusals(port, Limit.CONNECTIONS_PER_ADDRESS)).isEqualTo(before + 1);
    }

    @ParameterizedTest
    @EnumSource
    void silentStrangersMakeWayForANewcomer(Port port) throws Exception {
        long before = node.refusals(port, Limit.HANDSHAKES);
        Wire oldest = node.dial(port);
        for (int i = 1; i < 3 * HANDSHAKES; i++) {
            node.dial(port);
        }

        node.dialAsMember(port).greet();

        assertThat(oldest.awaitClose()).isEmpty();
        assertThat(node.refusals(port, Limit.HANDSHAKES) - before).isGreaterThan(2 * HANDSHAKES);
    }

    @ParameterizedTest
    @EnumSource
    void oneStreamTooManyIsRefused(Port port) throws Exception {
        Wire wire = node.dial(port).greet();
        for (int i = 0; i <= CALLS; i++) {
            wire.begin(LimitedNode.path(port));
        }

        assertThat(wire.nextReset()).isEqualTo(Wire.REFUSED_STREAM);
    }

    @Test
    void onePipelinedRequestTooManyEndsTheConnection() throws Exception {
        long before = node.refusals(Port.HTTP, Limit.FLOOD);

        node.dial(Port.HTTP)
                .text("GET /v1/namespaces HTTP/1.1\r\nhost: 127.0.0.1\r\n\r\n".repeat(CALLS + 1))
                .awaitClose();

        assertThat(node.refusals(Port.HTTP, Limit.FLOOD)).isGreaterThan(before);
    }

    @ParameterizedTest
    @EnumSource
    void oneResetTooManyEndsTheConnection(Port port) throws Exception {
        assertResetsAreLimited(port, Wire.RESET, Wire.CANCEL);
    }

    @ParameterizedTest
    @EnumSource
    void resetsThatACallerProvokesCountToo(Port port) throws Exception {
        assertResetsAreLimited(port, Wire.WINDOW_UPDATE, Integer.MAX_VALUE);
    }

    /** Excludes the HTTP port, which responds to any number of pings as long as the client reads the responses. */
    @ParameterizedTest
    @EnumSource(names = {"GRPC", "PEER", "RAFT"})
    void aFloodOfPingsEndsTheConnection(Port port) throws Exception {
        long before = node.refusals(port, Limit.FLOOD);
        Wire wire = node.dial(port).greet();

        wire.text("\0\0\10\6\0\0\0\0\0any ping".repeat(100));

        assertThat(wire.nextGoAway()).isEqualTo(Wire.ENHANCE_YOUR_CALM);
        wire.awaitClose();
        assertThat(node.refusals(port, Limit.FLOOD)).isGreaterThan(before);
    }

    @ParameterizedTest
    @EnumSource
    void headersWithoutEndEndTheConnection(Port port) throws Exception {
        Wire wire = node.dial(port).greet();
        wire.send(Wire.HEADERS, 0, 1, new byte[Wire.FRAME_BYTES]);
        for (int i = 0; i < (port == Port.HTTP ? 3 : 1); i++) {
            wire.send(Wire.CONTINUATION, 0, 1, new byte[Wire.FRAME_BYTES]);
        }

        assertThat(wire.awaitClose()).contains("Header size exceeded max allowed size");
    }

    @ParameterizedTest
    @EnumSource
    void emptyPiecesOfHeadersEndTheConnection(Port port) throws Exception {
        Wire wire = node.dial(port).greet();
        wire.send(Wire.HEADERS, 0, 1, new byte[0]);
        wire.text("\0\0\0\t\0\0\0\0\1".repeat(100));

        assertThat(wire.nextGoAway()).isEqualTo(Wire.ENHANCE_YOUR_CALM);
    }

    @Test
    void httpNamesWhatIsTooLargeOrTooDeep() throws Exception {
        assertThat(node.get("/" + "a".repeat(33 << 10))).contains(" 414 ", "32 KiB");
        assertThat(node.post("a: " + "a".repeat(17 << 10) + "\r\n\r\n")).contains(" 431 ", "16 KiB");
        assertThat(node.post("content-length: 1048577\r\n\r\n" + " ".repeat(1_048_577)))
                .contains(" 413 ", "limits.max-request-size");
        assertThat(node.post("content-length: 100000\r\n\r\n" + "[".repeat(100_000)))
                .contains(" 400 ", "at most 64 deep");
    }

    @ParameterizedTest
    @CsvSource({"GRPC, 1", "PEER, 8", "RAFT, 16"})
    void aMessageThatIsTooLargeIsRefusedAlsoWhenItComesSmall(Port port, int mebibytes) {
        byte[] message = UnknownFieldSet.newBuilder()
                .mergeLengthDelimitedField(15, ByteString.copyFrom(new byte[mebibytes << 20]))
                .build()
                .toByteArray();

        assertThatThrownBy(() -> node.call(port, message, "identity"))
                .hasMessageContaining("exceeds maximum size " + (mebibytes << 20));
        // gRPC stops decompressing at the limit, and does not report the reason to the client.
        assertThatThrownBy(() -> node.call(port, message, "gzip")).hasMessageStartingWith("UNKNOWN");
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "PEER", "RAFT"})
    void aMessageThatIsTooDeepIsRefused(Port port) {
        // The two characters are the protobuf start-group and end-group tags of field 15.
        byte[] groups = ("{".repeat(101) + "|".repeat(101)).getBytes(StandardCharsets.US_ASCII);

        assertThatThrownBy(() -> node.call(port, groups, "identity"))
                .hasMessageMatching("(UNKNOWN|INTERNAL|INVALID_ARGUMENT).*");
    }

    private static void assertResetsAreLimited(Port port, int frame, int content) throws IOException {
        long before = node.refusals(port, Limit.FLOOD);
        Wire wire = node.dial(port).greet();
        for (int i = 0; i < RESETS; i++) {
            wire.send(frame, wire.begin(LimitedNode.path(port)), content);
            wire.ping();
        }

        wire.send(frame, wire.begin(LimitedNode.path(port)), content);

        assertThat(wire.nextGoAway()).isEqualTo(Wire.ENHANCE_YOUR_CALM);
        wire.awaitClose();
        assertThat(node.refusals(port, Limit.FLOOD)).isEqualTo(before + 1);
    }

    private static void assertClientsAreTold(String why) throws IOException {
        assertThatThrownBy(() -> node.call(Port.GRPC, new byte[0], "identity"))
                .hasMessageStartingWith("UNAVAILABLE: NOT_READY: " + why);
        assertThat(node.get("/v1/namespaces")).contains(" 503 ", "OVERLOADED", why);
    }
}
