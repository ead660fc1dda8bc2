package io.serviceregistry.node.protocol.grpc;

import io.grpc.Codec;
import io.grpc.Decompressor;
import java.io.IOException;
import java.io.InputStream;

/**
 * Decompresses gzip, and reports a malformed header only when the message is read. gRPC opens the stream in its transport, where it would
 * take the client's error for its own.
 */
final class DeferredErrorGzip implements Decompressor {
    private final Codec gzip = new Codec.Gzip();

    @Override
    public String getMessageEncoding() {
        return gzip.getMessageEncoding();
    }

    @Override
    public InputStream decompress(InputStream compressed) {
        try {
            return gzip.decompress(compressed);
        } catch (IOException malformed) {
            return new InputStream() {
                @Override
                public int read() throws IOException {
                    throw malformed;
                }

                @Override
                public int read(byte[] buffer, int offset, int length) throws IOException {
                    throw malformed;
                }

                @Override
                public void close() throws IOException {
                    compressed.close();
                }
            };
        }
    }
}
