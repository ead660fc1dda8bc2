package io.serviceregistry.bench.benchmark.watch;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/**
 * A watch that reports only the arrival time and size of each response. It does not parse responses, because a thousand watchers share the
 * machine with the nodes.
 */
final class RawWatch {
    /** Callbacks of one watch, invoked on the threads of the gRPC channel. */
    interface Observer {
        /** Called when the initial snapshot is complete. */
        void onSynced();

        /** Called for each response that contains changes, with its size and arrival time. */
        void onChange(int bytes, long atNanos);

        /** Called when the watch stream is closed. */
        void onClosed(Status status);
    }

    private static final MethodDescriptor<WatchRequest, byte[]> RAW = DiscoveryServiceGrpc.getWatchMethod().toBuilder(
                    DiscoveryServiceGrpc.getWatchMethod().getRequestMarshaller(), new RawMarshaller())
            .build();

    private final ClientCall<WatchRequest, byte[]> call;

    private RawWatch(ClientCall<WatchRequest, byte[]> call) {
        this.call = call;
    }

    static RawWatch open(Channel channel, WatchRequest request, Observer observer) {
        ClientCall<WatchRequest, byte[]> call = channel.newCall(RAW, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] response) {
                        long atNanos = System.nanoTime();
                        switch (firstFieldNumber(response)) {
                            case WatchResponse.SYNCED_FIELD_NUMBER -> observer.onSynced();
                            case WatchResponse.CHANGES_FIELD_NUMBER -> observer.onChange(response.length, atNanos);
                            default -> {}
                        }
                        call.request(1);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        observer.onClosed(status);
                    }
                },
                new Metadata());
        call.sendMessage(request);
        call.halfClose();
        call.request(2);
        return new RawWatch(call);
    }

    /** Returns the protobuf field number of the response's only field, which is in the upper bits of the first byte. */
    static int firstFieldNumber(byte[] response) {
        return response.length == 0 ? 0 : response[0] >> 3;
    }

    void cancel() {
        call.cancel("measured", null);
    }

    /** A gRPC marshaller that passes messages through as raw bytes. */
    private static final class RawMarshaller implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
