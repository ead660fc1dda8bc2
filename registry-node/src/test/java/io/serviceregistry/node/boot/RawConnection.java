package io.serviceregistry.node.boot;

import com.google.protobuf.MessageLite;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A loopback connection to a node for raw HTTP/2 frames (RFC 9113) or text, so that a test can send input that no client library would. */
final class RawConnection implements AutoCloseable {
    static final int DATA = 0;
    static final int HEADERS = 1;
    static final int RESET = 3;
    static final int SETTINGS = 4;
    static final int PING = 6;
    static final int GOAWAY = 7;
    static final int WINDOW_UPDATE = 8;
    static final int CONTINUATION = 9;
    static final int END_STREAM = 1;
    static final int END_HEADERS = 4;
    static final int FLOW_CONTROL_ERROR = 3;
    static final int REFUSED_STREAM = 7;
    static final int CANCEL = 8;
    static final int ENHANCE_YOUR_CALM = 11;
    static final int FRAME_BYTES = 16 << 10;

    /** Socket read timeout. Shorter than the node's default handshake timeout. */
    private static final int TIMEOUT_MILLIS = 15_000;

    private static final int ACK = 1;
    private static final short INITIAL_WINDOW_SIZE = 4;

    private final Socket socket;
    private final DataInputStream in;
    private int lastStream = -1;

    RawConnection(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    RawConnection(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        this.in = new DataInputStream(socket.getInputStream());
    }

    /** Sends the HTTP/2 preface, and returns when the node has completed the handshake. */
    RawConnection handshake() throws IOException {
        sendText("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        send(SETTINGS, 0, 0, new byte[0]);
        next(SETTINGS);
        send(SETTINGS, ACK, 0, new byte[0]);
        next(SETTINGS);
        ping();
        return this;
    }

    /** Returns when the node has read all frames sent so far. */
    void ping() throws IOException {
        send(SETTINGS, 0, 0, new byte[0]); // acknowledged like a PING, which gRPC rate-limits
        next(SETTINGS);
    }

    /** Sets the initial flow control window of each stream, in bytes. */
    RawConnection initialWindow(int bytes) throws IOException {
        send(
                SETTINGS,
                0,
                0,
                ByteBuffer.allocate(6)
                        .putShort(INITIAL_WINDOW_SIZE)
                        .putInt(bytes)
                        .array());
        next(SETTINGS);
        return this;
    }

    /** Sends the headers of a POST request, and returns its stream id. */
    int openStream(String path) throws IOException {
        ByteArrayOutputStream block = new ByteArrayOutputStream();
        List<String> headers = List.of(
                ":method",
                "POST",
                ":scheme",
                "http",
                ":path",
                path,
                ":authority",
                "127.0.0.1",
                "content-type",
                "application/grpc",
                "te",
                "trailers");
        for (int i = 0; i < headers.size(); i++) {
            if (i % 2 == 0) {
                block.write(0); // HPACK: a literal header name follows
            }
            block.write(headers.get(i).length());
            block.writeBytes(headers.get(i).getBytes(StandardCharsets.US_ASCII));
        }
        lastStream += 2;
        send(HEADERS, END_HEADERS, lastStream, block.toByteArray());
        return lastStream;
    }

    /** Returns the message with gRPC's length prefix. */
    static byte[] framed(MessageLite message) {
        byte[] bytes = message.toByteArray();
        return ByteBuffer.allocate(5 + bytes.length)
                .put((byte) 0)
                .putInt(bytes.length)
                .put(bytes)
                .array();
    }

    void send(int type, int stream, int number) throws IOException {
        send(type, 0, stream, ByteBuffer.allocate(4).putInt(number).array());
    }

    void send(int type, int flags, int stream, byte[] payload) throws IOException {
        socket.getOutputStream()
                .write(ByteBuffer.allocate(9 + payload.length)
                        .putInt((payload.length << 8) | type)
                        .put((byte) flags)
                        .putInt(stream)
                        .put(payload)
                        .array());
    }

    RawConnection sendText(String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(StandardCharsets.ISO_8859_1));
        return this;
    }

    int nextReset() throws IOException {
        return next(RESET).getInt();
    }

    int nextGoAway() throws IOException {
        return next(GOAWAY).getInt(4);
    }

    /** Returns the payload of the next frame of the given type. Skips other frames, and acknowledges pings. */
    ByteBuffer next(int wanted) throws IOException {
        while (true) {
            int head = in.readInt();
            int flags = in.readByte();
            in.skipNBytes(4);
            byte[] payload = in.readNBytes(head >>> 8);
            if ((head & 0xFF) == wanted) {
                return ByteBuffer.wrap(payload);
            }
            if ((head & 0xFF) == PING && flags != ACK) {
                send(PING, ACK, 0, payload);
            }
        }
    }

    /** Reads an HTTP/1.1 response, and returns its headers and body. */
    String readResponse() throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            head.append((char) in.readUnsignedByte());
        }
        Matcher length = Pattern.compile("Content-Length: (\\d+)").matcher(head);
        return head
                + (length.find()
                        ? new String(in.readNBytes(Integer.parseInt(length.group(1))), StandardCharsets.UTF_8)
                        : awaitClose());
    }

    /** Returns all bytes received until the node closes the connection. Throws if the read times out first. */
    String awaitClose() throws IOException {
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        try {
            in.transferTo(received);
        } catch (SocketException reset) {
            // The node reset the connection, because it closed it with unread input.
        }
        return received.toString(StandardCharsets.ISO_8859_1);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
