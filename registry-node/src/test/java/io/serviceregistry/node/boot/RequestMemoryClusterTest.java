package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.MessageLite;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.net.limits.PortLimitKind;
import io.serviceregistry.node.net.limits.PortLimits;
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
class RequestMemoryClusterTest {
    private static final int CALLS = 20;
    private static final int UNFINISHED_BYTES = 2 << 20;
    private static final int TOO_MANY_FRAMES = 10_000;
    private static final String ONE_BYTE_OF_STREAM_1 = "\0\0\1\0\0\0\0\0\1 ";
    private static final String KEEP_ALIVE =
            "/" + RegistrationServiceGrpc.getKeepAliveMethod().getFullMethodName();
    private static final String REFLECTION =
            "/" + ServerReflectionGrpc.getServerReflectionInfoMethod().getFullMethodName();

    /** A reset limit too high to reach. Each frame on a reset stream causes another reset, and too many would close the connection. */
    private static final int RESETS = 2 * TOO_MANY_FRAMES;

    private static NodeWithLowLimits node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        Duration never = Duration.ofMinutes(10);
        node = new NodeWithLowLimits(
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
    void limitsAndReleasesTheMemoryOfIncompleteRequests(PortType port) throws Exception {
        assertMemoryIsLimited(port, NodeWithLowLimits.path(port));
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "HTTP"})
    void streamsWithoutABodyCountToo(PortType port) throws Exception {
        fillRequestMemory(node.dial(port).handshake(), NodeWithLowLimits.path(port));
        RawConnection connection = node.dial(port).handshake();
        for (int i = 0; i < CALLS; i++) {
            connection.openStream(NodeWithLowLimits.path(port));
        }

        assertThat(connection.nextReset()).isEqualTo(RawConnection.ENHANCE_YOUR_CALM);
    }

    @ParameterizedTest
    @EnumSource(names = {"GRPC", "HTTP"})
    void countsTheOverheadOfTinyFrames(PortType port) throws Exception {
        RawConnection connection = node.dial(port).handshake();
        connection.send(RawConnection.DATA, 0, connection.openStream(NodeWithLowLimits.path(port)), partialMessage());

        connection.sendText(ONE_BYTE_OF_STREAM_1.repeat(TOO_MANY_FRAMES));

        assertThat(connection.nextReset()).isEqualTo(RawConnection.ENHANCE_YOUR_CALM);
    }

    @Test
    void releasesTinyFramesWhenTheirMessageIsRead() throws Exception {
        byte[] message = RawConnection.framed(renewal(500));
        RawConnection connection = node.dial(PortType.GRPC).handshake();
        int stream = connection.openStream(KEEP_ALIVE);
        for (int sent = 0; sent < TOO_MANY_FRAMES; sent += message.length) {
            for (byte each : message) {
                connection.send(RawConnection.DATA, 0, stream, new byte[] {each});
            }
            connection.next(RawConnection.DATA);
        }

        fillRequestMemory(node.dial(PortType.GRPC).handshake(), KEEP_ALIVE);
    }

    @Test
    void countsTheOverheadOfTinyHttp1Chunks() {
        long before = node.rejections(PortType.HTTP, PortLimitKind.REQUEST_MEMORY);

        assertThatThrownBy(() -> node.post("transfer-encoding: chunked\r\n\r\n" + "1\r\n \r\n".repeat(TOO_MANY_FRAMES)))
                .isInstanceOfAny(EOFException.class, SocketException.class);
        assertThat(node.rejections(PortType.HTTP, PortLimitKind.REQUEST_MEMORY)).isGreaterThan(before);
    }

    @Test
    void unfinishedMessagesOfStreamsCountToo() throws Exception {
        assertMemoryIsLimited(PortType.GRPC, KEEP_ALIVE);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, false", "false, true"})
    void countsMessagesQueuedBehindUnreadResponses(boolean renewals, boolean halfClosed) throws Exception {
        byte[] frame = frameOf(renewals ? renewal(1) : reflectionRequest("?"));
        RawConnection connection = node.dial(PortType.GRPC).handshake().initialWindow(0);
        for (int streams = 0; streams < 8; streams++) {
            int stream = connection.openStream(renewals ? KEEP_ALIVE : REFLECTION);
            for (int sent = 0; sent < UNFINISHED_BYTES / 4; sent += frame.length) {
                connection.send(RawConnection.DATA, 0, stream, frame);
            }
            if (halfClosed) {
                connection.send(RawConnection.DATA, RawConnection.END_STREAM, stream, frame);
            }
        }

        assertThat(connection.nextReset()).isEqualTo(RawConnection.ENHANCE_YOUR_CALM);
    }

    @Test
    void releasesQueuedMessagesWhenTheyAreRead() throws Exception {
        RawConnection connection = node.dial(PortType.GRPC).handshake().initialWindow(0);
        int stream = connection.openStream(REFLECTION);
        for (int i = 0; i < 16; i++) {
            connection.send(RawConnection.DATA, 0, stream, frameOf(reflectionRequest("?".repeat(1_000))));
        }
        connection.send(RawConnection.DATA, 0, stream, RawConnection.framed(reflectionRequest("the last")));
        connection.ping();

        connection.send(RawConnection.WINDOW_UPDATE, 0, 1 << 30);
        connection.send(RawConnection.WINDOW_UPDATE, stream, 1 << 30);
        StringBuilder responses = new StringBuilder();
        while (responses.indexOf("the last") < 0) {
            responses.append(StandardCharsets.ISO_8859_1.decode(connection.next(RawConnection.DATA)));
        }

        fillRequestMemory(node.dial(PortType.GRPC).handshake(), KEEP_ALIVE);
    }

    @Test
    void doesNotCountRenewalsThatAreReadImmediately() throws Exception {
        RawConnection connection = node.dial(PortType.GRPC).handshake();
        int stream = connection.openStream(KEEP_ALIVE);
        connection.send(RawConnection.DATA, 0, stream, RawConnection.framed(renewal(1)));
        connection.next(RawConnection.DATA);
        fillRequestMemory(node.dial(PortType.GRPC).handshake(), KEEP_ALIVE);
        long before = node.rejections(PortType.GRPC, PortLimitKind.REQUEST_MEMORY);

        connection.send(RawConnection.DATA, 0, stream, RawConnection.framed(renewal(8_000)));

        connection.next(RawConnection.DATA);
        assertThat(node.rejections(PortType.GRPC, PortLimitKind.REQUEST_MEMORY)).isEqualTo(before);
    }

    @Test
    void unfinishedBodiesOfHttp1CountToo() throws Exception {
        fillRequestMemory(node.dial(PortType.GRPC).handshake(), NodeWithLowLimits.path(PortType.GRPC));

        assertThatThrownBy(() -> node.post("content-length: 100000\r\n\r\n" + " ".repeat(20_000)))
                .isInstanceOfAny(EOFException.class, SocketException.class);
    }

    private static void assertMemoryIsLimited(PortType port, String path) throws IOException {
        RawConnection connection = node.dial(port).handshake();
        fillRequestMemory(connection, path);

        connection.send(RawConnection.DATA, 0, 1, new byte[RawConnection.FRAME_BYTES]);

        assertThat(connection.nextReset()).isEqualTo(RawConnection.ENHANCE_YOUR_CALM);
    }

    /** Fills the node's request memory with incomplete requests, to within one frame of the limit. */
    private static void fillRequestMemory(RawConnection connection, String path) throws IOException {
        long before = node.rejections(PortType.GRPC, PortLimitKind.REQUEST_MEMORY);
        byte[] part = partialMessage();
        for (int streams = 0; streams < 4; streams++) {
            int stream = connection.openStream(path);
            for (int sent = streams == 0 ? part.length : 0; sent < UNFINISHED_BYTES / 4; sent += part.length) {
                connection.send(RawConnection.DATA, 0, stream, part);
            }
            connection.ping();
        }
        node.call(PortType.GRPC, new byte[0], "identity");
        assertThat(node.rejections(PortType.GRPC, PortLimitKind.REQUEST_MEMORY)).isEqualTo(before);
    }

    private static byte[] partialMessage() {
        return ByteBuffer.allocate(RawConnection.FRAME_BYTES)
                .putInt(1, 1_000_000)
                .array();
    }

    private static MessageLite renewal(int leases) {
        return KeepAliveRequest.newBuilder()
                .addAllLeaseIds(LongStream.rangeClosed(1, leases).boxed().toList())
                .build();
    }

    /** Returns a gRPC reflection request. The server echoes {@code text} in its response. */
    private static MessageLite reflectionRequest(String text) {
        return ServerReflectionRequest.newBuilder().setListServices(text).build();
    }

    /** Returns a frame payload with as many complete copies of the message as fit. */
    private static byte[] frameOf(MessageLite message) {
        byte[] one = RawConnection.framed(message);
        ByteBuffer frame = ByteBuffer.allocate(RawConnection.FRAME_BYTES - RawConnection.FRAME_BYTES % one.length);
        while (frame.hasRemaining()) {
            frame.put(one);
        }
        return frame.array();
    }
}
