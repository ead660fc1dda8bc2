package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.MessageLite;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the memory limit for requests that are incomplete or not yet read by the node. After each test, all memory must be released. */
@SuppressWarnings("NullAway.Init") // initialized in @BeforeAll
class UnfinishedRequestsClusterTest {
    private static final int CALLS = 20;
    private static final int UNFINISHED_BYTES = 2 << 20;
    private static final int TOO_MANY_PIECES = 10_000;
    private static final String ONE_BYTE_OF_STREAM_1 = "\0\0\1\0\0\0\0\0\1 ";
    private static final String KEEP_ALIVE =
            "/" + RegistrationServiceGrpc.getKeepAliveMethod().getFullMethodName();
    private static final String REFLECTION =
            "/" + ServerReflectionGrpc.getServerReflectionInfoMethod().getFullMethodName();

    /** A reset limit too high to reach. Each frame on a reset stream causes another reset, and too many would close the connection. */
    private static final int RESETS = 2 * TOO_MANY_PIECES;

    private static LimitedNode node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Duration never = Duration.ofMinutes(10);
        node = new LimitedNode(
                directory, new PortLimits(10, 10, 10, CALLS, RESETS, UNFINISHED_BYTES, never, never, never));
    }

    @AfterEach
    void othersAreServed() throws Exception {
        node.assertServesOthers();
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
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

        assertThatThrownBy(() -> node.post("transfer-encoding: chunked\r\n\r\n" + "1\r\n \r\n".repeat(TOO_MANY_PIECES)))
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

        assertThatThrownBy(() -> node.post("content-length: 100000\r\n\r\n" + " ".repeat(20_000)))
                .isInstanceOfAny(EOFException.class, SocketException.class);
    }

    private static void assertRoomIsLimited(Port port, String path) throws IOException {
        Wire wire = node.dial(port).greet();
        fillRoom(wire, path);

        wire.send(Wire.DATA, 0, 1, new byte[Wire.FRAME_BYTES]);

        assertThat(wire.nextReset()).isEqualTo(Wire.ENHANCE_YOUR_CALM);
    }

    /** Fills the node's request memory with incomplete requests, to within one frame of the limit. */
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

    /** Returns a gRPC reflection request. The server echoes {@code text} in its response. */
    private static MessageLite question(String text) {
        return ServerReflectionRequest.newBuilder().setListServices(text).build();
    }

    /** Returns a frame payload with as many complete copies of the message as fit. */
    private static byte[] frameOf(MessageLite message) {
        byte[] one = Wire.framed(message);
        ByteBuffer frame = ByteBuffer.allocate(Wire.FRAME_BYTES - Wire.FRAME_BYTES % one.length);
        while (frame.hasRemaining()) {
            frame.put(one);
        }
        return frame.array();
    }
}
