package io.serviceregistry.bench.benchmark.security;

import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Encodes and decodes raw HTTP/2 frames. The gRPC client cannot exceed a server's limits because it respects the advertised settings. */
final class RawHttp2Frames {
    private static final int FRAME_HEADER_BYTES = 9;

    private static final byte[] DISCOVER = ascii(header(":method", "POST")
            + header(":scheme", "http")
            + header(":authority", "127.0.0.1")
            + header(":path", '/' + DiscoveryServiceGrpc.getDiscoverMethod().getFullMethodName())
            + header("content-type", "application/grpc")
            + header("te", "trailers"));

    private RawHttp2Frames() {}

    /** Returns the bytes of a connection that opens {@code count} streams, and resets each immediately if {@code reset} is true. */
    static byte[] calls(int count, boolean reset) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(ascii("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"));
        out.writeBytes(frame(Http2FrameTypes.SETTINGS, 0, 0));
        out.writeBytes(frame(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0));
        for (int stream = 1; stream < 2 * count; stream += 2) {
            out.writeBytes(frame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, stream, DISCOVER));
            if (reset) {
                out.writeBytes(frame(
                        Http2FrameTypes.RST_STREAM, 0, stream, new byte[] {0, 0, 0, (byte) Http2Error.CANCEL.code()}));
            }
        }
        return out.toByteArray();
    }

    /** Reads frames until a GOAWAY or RST_STREAM arrives, and returns the name of its error code. */
    static String readErrorCode(DataInputStream in) throws IOException {
        while (true) {
            int lengthAndType = in.readInt();
            in.skipNBytes(FRAME_HEADER_BYTES - Integer.BYTES);
            byte type = (byte) lengthAndType;
            if (type == Http2FrameTypes.GO_AWAY || type == Http2FrameTypes.RST_STREAM) {
                in.skipNBytes(type == Http2FrameTypes.GO_AWAY ? Integer.BYTES : 0); // Skips the last stream id.
                return String.valueOf(Http2Error.valueOf(in.readInt()));
            }
            in.skipNBytes(lengthAndType >>> Byte.SIZE);
        }
    }

    private static byte[] frame(byte type, int flags, int stream, byte... payload) {
        return ByteBuffer.allocate(FRAME_HEADER_BYTES + payload.length)
                .putInt((payload.length << Byte.SIZE) + type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .array();
    }

    /** Encodes an HPACK literal header field without indexing. The name and value must be shorter than 127 bytes. */
    private static String header(String name, String value) {
        return "\0" + (char) name.length() + name + (char) value.length() + value;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}
