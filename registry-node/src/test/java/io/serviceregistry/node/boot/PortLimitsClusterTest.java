package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.serviceregistry.node.config.Port;
import io.serviceregistry.node.connection.Limit;
import io.serviceregistry.node.connection.PortLimits;
import io.serviceregistry.proto.v1.KeepAliveRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.LongStream;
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

/** Too many and too large, at the four ports. After each test good callers are served. */
@SuppressWarnings("NullAway.Init") // set before all tests
class PortLimitsClusterTest {
    private static final int CONNECTIONS = 6;
    private static final int PER_ADDRESS = 4;
    private static final int HANDSHAKES = 8;
    private static final int CALLS = 20;
    private static final int RESETS = 30;
    private static final int UNFINISHED_BYTES = 2 << 20;
    private static final int TOO_MANY_PIECES = 10_000;
    private static final String ONE_BYTE_OF_STREAM_1 = "\0\0\1\0\0\0\0\0\1 ";
    private static final String KEEP_ALIVE =
            "/" + RegistrationServiceGrpc.getKeepAliveMethod().getFullMethodName();
    private static final String REFLECTION =
            "/" + ServerReflectionGrpc.getServerReflectionInfoMethod().getFullMethodName();
    private static final String POST = "POST /register HTTP/1.1\r\nhost: 127.0.0.1\r\nconnection: close\r\n";

    private static LimitedNode node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Duration never = Duration.ofMinutes(10);
        node = new LimitedNode(
                directory,
                new PortLimits(
                        CONNECTIONS, PER_ADDRESS, HANDSHAKES, CALLS, RESETS, UNFINISHED_BYTES, never, never, never));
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

        assertClientsAreTold("this node takes 6 connections (limits.max-connections,");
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

        assertClientsAreTold("this node takes 4 connections of one address (limits.max-connections-per-address,");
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

    /** The port {@code http} answers pings for as long as the answers are taken. */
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
        assertThat(post("a: " + "a".repeat(17 << 10) + "\r\n\r\n")).contains(" 431 ", "16 KiB");
        assertThat(post("content-length: 1048577\r\n\r\n" + " ".repeat(1_048_577)))
                .contains(" 413 ", "limits.max-request-size");
        assertThat(post("content-length: 100000\r\n\r\n" + "[".repeat(100_000))).contains(" 400 ", "at most 64 deep");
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
        // gRPC stops inflating at the limit, and does not tell the caller why.
        assertThatThrownBy(() -> node.call(port, message, "gzip")).hasMessageStartingWith("UNKNOWN");
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "PEER", "RAFT"})
    void aMessageThatIsTooDeepIsRefused(Port port) {
        // These two begin and end a group, as field 15.
        byte[] groups = ("{".repeat(101) + "|".repeat(101)).getBytes(StandardCharsets.US_ASCII);

        assertThatThrownBy(() -> node.call(port, groups, "identity"))
                .hasMessageMatching("(UNKNOWN|INTERNAL|INVALID_ARGUMENT).*");
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "HTTP"})
    void unfinishedRequestsTakeNoMoreThanTheirRoomAndGiveItBack(Port port) throws Exception {
        assertRoomIsLimited(port, LimitedNode.path(port));
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "HTTP"})
    void streamsWithoutABodyCountToo(Port port) throws Exception {
        fillRoom(node.dial(port).greet(), LimitedNode.path(port));
        Wire wire = node.dial(port).greet();
        for (int i = 0; i < CALLS; i++) {
            wire.begin(LimitedNode.path(port));
        }

        assertThat(wire.nextReset()).isEqualTo(Wire.ENHANCE_YOUR_CALM);
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "HTTP"})
    void tinyFramesCountForWhatTheyCost(Port port) throws Exception {
        Wire wire = node.dial(port).greet();
        wire.send(Wire.DATA, 0, wire.begin(LimitedNode.path(port)), beginningOfAMessage());

        wire.text(ONE_BYTE_OF_STREAM_1.repeat(TOO_MANY_PIECES));

        assertThat(wire.nextReset()).isEqualTo(Wire.ENHANCE_YOUR_CALM);
    }

    @Test
    void tinyFramesGiveTheirRoomBackWhenTheirMessageIsRead() throws Exception {
        byte[] message = Wire.framed(renewal(500));
        Wire wire = node.dial(Port.GRPC).greet();
        int stream = wire.begin(KEEP_ALIVE);
        for (int sent = 0; sent < TOO_MANY_PIECES; sent += message.length) {
            for (byte each : message) {
                wire.send(Wire.DATA, 0, stream, new byte[] {each});
            }
            wire.next(Wire.DATA);
        }

        fillRoom(node.dial(Port.GRPC).greet(), KEEP_ALIVE);
    }

    @Test
    void tinyChunksOfHttp1CountForWhatTheyCost() {
        long before = node.refusals(Port.HTTP, Limit.REQUEST_MEMORY);

        assertThatThrownBy(() -> post("transfer-encoding: chunked\r\n\r\n" + "1\r\n \r\n".repeat(TOO_MANY_PIECES)))
                .isInstanceOfAny(EOFException.class, SocketException.class);
        assertThat(node.refusals(Port.HTTP, Limit.REQUEST_MEMORY)).isGreaterThan(before);
    }

    @Test
    void unfinishedMessagesOfStreamsCountToo() throws Exception {
        assertRoomIsLimited(Port.GRPC, KEEP_ALIVE);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void wholeMessagesThatWaitBehindUntakenAnswersCountToo(boolean renewals, boolean ended) throws Exception {
        byte[] frame = frameOf(renewals ? renewal(1) : question("?"));
        Wire wire = node.dial(Port.GRPC).greet().window(0);
        for (int streams = 0; streams < 8; streams++) {
            int stream = wire.begin(renewals ? KEEP_ALIVE : REFLECTION);
            for (int sent = 0; sent < UNFINISHED_BYTES / 4; sent += frame.length) {
                wire.send(Wire.DATA, 0, stream, frame);
            }
            if (ended) {
                wire.send(Wire.DATA, Wire.END_STREAM, stream, frame);
            }
        }

        assertThat(wire.nextReset()).isEqualTo(Wire.ENHANCE_YOUR_CALM);
    }

    @Test
    void messagesThatHaveWaitedGiveTheirRoomBackWhenTheyAreRead() throws Exception {
        Wire wire = node.dial(Port.GRPC).greet().window(0);
        int stream = wire.begin(REFLECTION);
        for (int i = 0; i < 16; i++) {
            wire.send(Wire.DATA, 0, stream, frameOf(question("?".repeat(1_000))));
        }
        wire.send(Wire.DATA, 0, stream, Wire.framed(question("the last")));
        wire.ping();

        wire.send(Wire.WINDOW_UPDATE, 0, 1 << 30);
        wire.send(Wire.WINDOW_UPDATE, stream, 1 << 30);
        StringBuilder answers = new StringBuilder();
        while (answers.indexOf("the last") < 0) {
            answers.append(StandardCharsets.ISO_8859_1.decode(wire.next(Wire.DATA)));
        }

        fillRoom(node.dial(Port.GRPC).greet(), KEEP_ALIVE);
    }

    @Test
    void renewalsThatAreReadAtOnceNeedNoRoom() throws Exception {
        Wire wire = node.dial(Port.GRPC).greet();
        int stream = wire.begin(KEEP_ALIVE);
        wire.send(Wire.DATA, 0, stream, Wire.framed(renewal(1)));
        wire.next(Wire.DATA);
        fillRoom(node.dial(Port.GRPC).greet(), KEEP_ALIVE);
        long before = node.refusals(Port.GRPC, Limit.REQUEST_MEMORY);

        wire.send(Wire.DATA, 0, stream, Wire.framed(renewal(8_000)));

        wire.next(Wire.DATA);
        assertThat(node.refusals(Port.GRPC, Limit.REQUEST_MEMORY)).isEqualTo(before);
    }

    @Test
    void unfinishedBodiesOfHttp1CountToo() throws Exception {
        fillRoom(node.dial(Port.GRPC).greet(), LimitedNode.path(Port.GRPC));

        assertThatThrownBy(() -> post("content-length: 100000\r\n\r\n" + " ".repeat(20_000)))
                .isInstanceOfAny(EOFException.class, SocketException.class);
    }

    private static void assertRoomIsLimited(Port port, String path) throws IOException {
        Wire wire = node.dial(port).greet();
        fillRoom(wire, path);

        wire.send(Wire.DATA, 0, 1, new byte[Wire.FRAME_BYTES]);

        assertThat(wire.nextReset()).isEqualTo(Wire.ENHANCE_YOUR_CALM);
    }

    /** But for less than a frame, so that it fails if an earlier test has left much there. */
    private static void fillRoom(Wire wire, String path) throws IOException {
        long before = node.refusals(Port.GRPC, Limit.REQUEST_MEMORY);
        byte[] part = beginningOfAMessage();
        for (int streams = 0; streams < 4; streams++) {
            int stream = wire.begin(path);
            for (int sent = streams == 0 ? part.length : 0; sent < UNFINISHED_BYTES / 4; sent += part.length) {
                wire.send(Wire.DATA, 0, stream, part);
            }
            wire.ping();
        }
        node.call(Port.GRPC, new byte[0], "identity");
        assertThat(node.refusals(Port.GRPC, Limit.REQUEST_MEMORY)).isEqualTo(before);
    }

    private static byte[] beginningOfAMessage() {
        return ByteBuffer.allocate(Wire.FRAME_BYTES).putInt(1, 1_000_000).array();
    }

    private static MessageLite renewal(int leases) {
        return KeepAliveRequest.newBuilder()
                .addAllLeaseIds(LongStream.rangeClosed(1, leases).boxed().toList())
                .build();
    }

    /** Reflection repeats it in its answer. */
    private static MessageLite question(String text) {
        return ServerReflectionRequest.newBuilder().setListServices(text).build();
    }

    /** As many whole ones as fit. */
    private static byte[] frameOf(MessageLite message) {
        byte[] one = Wire.framed(message);
        ByteBuffer frame = ByteBuffer.allocate(Wire.FRAME_BYTES - Wire.FRAME_BYTES % one.length);
        while (frame.hasRemaining()) {
            frame.put(one);
        }
        return frame.array();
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

    private static String post(String rest) throws IOException {
        return node.dial(Port.HTTP).text(POST + rest).answer();
    }
}
