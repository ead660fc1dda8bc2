package io.serviceregistry.node.net.listener;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/** A raw socket client that sends requests and then stops reading, so that only the kernel's socket buffers accept response data. */
public final class FrozenClient implements AutoCloseable {
    /** A response size that exceeds the socket buffers of both sides. */
    public static final int RESPONSE_BYTES = 16 << 20;

    /** Time to wait for the socket buffers to fill. If they take longer, the connection is not stalled yet and closes normally. */
    public static final Duration BUFFER_FILL_TIME = Duration.ofSeconds(2);

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int SETTINGS = 4;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_OF_STREAM = 1;
    private static final int END_OF_HEADERS = 4;

    private final Socket socket = new Socket();

    private FrozenClient(int port, byte[] request) throws IOException {
        socket.setReceiveBufferSize(64 << 10);
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        socket.getOutputStream().write(request);
    }

    public static FrozenClient ofHttp1(int port, String path) throws IOException {
        return new FrozenClient(port, ascii("GET " + path + " HTTP/1.1\r\nHost: here\r\n\r\n"));
    }

    public static FrozenClient ofHttp2(int port, String path) throws IOException {
        ByteArrayOutputStream request = http2();
        frame(request, HEADERS, END_OF_HEADERS | END_OF_STREAM, 1, headers("GET", path));
        return new FrozenClient(port, request.toByteArray());
    }

    /** Calls a gRPC method with an empty message. */
    public static FrozenClient ofGrpc(int port, String method) throws IOException {
        ByteArrayOutputStream request = http2();
        frame(request, HEADERS, END_OF_HEADERS, 1, headers("POST", "/" + method));
        frame(request, DATA, END_OF_STREAM, 1, new byte[5]);
        return new FrozenClient(port, request.toByteArray());
    }

    /** Sends up to 128 HTTP/2 GET requests, with a flow-control window of zero on every stream. */
    public static FrozenClient ofZeroWindowHttp2(int port, String path, int times) throws IOException {
        ByteArrayOutputStream request = zeroWindowHttp2();
        for (int stream = 1; stream < 2 * times; stream += 2) {
            frame(request, HEADERS, END_OF_HEADERS | END_OF_STREAM, stream, headers("GET", path));
        }
        return new FrozenClient(port, request.toByteArray());
    }

    /** Makes up to 128 gRPC calls with an empty message, with a flow-control window of zero on every stream. */
    public static FrozenClient ofZeroWindowGrpc(int port, String method, int times) throws IOException {
        ByteArrayOutputStream request = zeroWindowHttp2();
        for (int stream = 1; stream < 2 * times; stream += 2) {
            frame(request, HEADERS, END_OF_HEADERS, stream, headers("POST", "/" + method));
            frame(request, DATA, END_OF_STREAM, stream, new byte[5]);
        }
        return new FrozenClient(port, request.toByteArray());
    }

    /**
     * Returns the bytes of up to 128 requests on a connection with maximum flow-control windows: gRPC calls if a framed message is given,
     * and otherwise GET requests.
     */
    public static byte[] http2Requests(String path, byte[] message, int times) {
        ByteArrayOutputStream request = http2();
        boolean get = message.length == 0;
        for (int stream = 1; stream < 2 * times; stream += 2) {
            frame(
                    request,
                    HEADERS,
                    END_OF_HEADERS | (get ? END_OF_STREAM : 0),
                    stream,
                    headers(get ? "GET" : "POST", path));
            if (!get) {
                frame(request, DATA, END_OF_STREAM, stream, message);
            }
        }
        return request.toByteArray();
    }

    /** Reads until the headers of the given number of HTTP/2 responses have arrived. Sends no window update. */
    public void awaitHeaders(int responses) throws IOException {
        socket.setSoTimeout(30_000);
        DataInputStream in = new DataInputStream(socket.getInputStream());
        for (int started = 0; started < responses; ) {
            int lengthAndType = in.readInt();
            in.skipNBytes(5 + (lengthAndType >>> 8));
            started += (lengthAndType & 0xFF) == HEADERS ? 1 : 0;
        }
    }

    private static ByteArrayOutputStream zeroWindowHttp2() {
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.writeBytes(ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
        frame(request, SETTINGS, 0, 0, new byte[] {0, 4, 0, 0, 0, 0});
        return request;
    }

    /** Returns an HTTP/2 connection preface with maximum flow-control windows (RFC 9113, 3.4, 6.5 and 6.9). */
    private static ByteArrayOutputStream http2() {
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        request.writeBytes(ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
        frame(request, SETTINGS, 0, 0, new byte[] {0, 4, 0x7f, -1, -1, -1});
        frame(request, WINDOW_UPDATE, 0, 0, new byte[] {0x7f, -1, 0, 0});
        return request;
    }

    private static void frame(ByteArrayOutputStream to, int type, int flags, int stream, byte[] payload) {
        to.writeBytes(new byte[] {0, 0, (byte) payload.length, (byte) type, (byte) flags, 0, 0, 0, (byte) stream});
        to.writeBytes(payload);
    }

    private static byte[] headers(String method, String path) {
        ByteArrayOutputStream headers = new ByteArrayOutputStream();
        header(headers, ":method", method);
        header(headers, ":scheme", "http");
        header(headers, ":path", path);
        header(headers, ":authority", "here");
        header(headers, "te", "trailers");
        header(headers, "content-type", "application/grpc");
        return headers.toByteArray();
    }

    /** Writes an HPACK literal header field without indexing (RFC 7541, 6.2.2). */
    private static void header(ByteArrayOutputStream to, String name, String value) {
        to.write(0);
        to.write(name.length());
        to.writeBytes(ascii(name));
        to.write(value.length());
        to.writeBytes(ascii(value));
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
