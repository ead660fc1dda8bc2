package io.serviceregistry.node.protocol.grpc.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor.Marshaller;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/** A gRPC marshaller that sends already encoded messages unchanged, without an intermediate copy. */
enum ByteStringMarshaller implements Marshaller<ByteString> {
    BYTES;

    private static final int BUFFER_BYTES = 512; // buffers everything but the instance list

    @Override
    public InputStream stream(ByteString message) {
        return new DrainableStream(message);
    }

    @Override
    public ByteString parse(InputStream stream) {
        try {
            return ByteString.readFrom(stream);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** An input stream over an encoded message that reports its length and can write itself directly to gRPC's buffers. */
    private static final class DrainableStream extends FilterInputStream implements Drainable, KnownLength {
        private final ByteString message;

        DrainableStream(ByteString message) {
            super(message.newInput());
            this.message = message;
        }

        /**
         * Writes the whole message, because gRPC never drains a stream that it has partly read. Uses a {@code CodedOutputStream}, which
         * writes large byte ranges directly, whereas {@link ByteString#writeTo} would copy them first.
         */
        @Override
        public int drainTo(OutputStream target) throws IOException {
            CodedOutputStream coded = CodedOutputStream.newInstance(target, Math.min(message.size(), BUFFER_BYTES));
            coded.writeRawBytes(message);
            coded.flush();
            return message.size();
        }
    }
}
