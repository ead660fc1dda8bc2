package io.serviceregistry.bench.benchmark.watch;

import io.grpc.MethodDescriptor;
import io.serviceregistry.testkit.Unchecked;
import java.io.ByteArrayInputStream;
import java.io.InputStream;

/** A gRPC marshaller that passes messages through as raw bytes. */
public final class ByteArrayMarshaller implements MethodDescriptor.Marshaller<byte[]> {
    @Override
    public InputStream stream(byte[] value) {
        return new ByteArrayInputStream(value);
    }

    @Override
    public byte[] parse(InputStream stream) {
        return Unchecked.get(stream::readAllBytes);
    }
}
