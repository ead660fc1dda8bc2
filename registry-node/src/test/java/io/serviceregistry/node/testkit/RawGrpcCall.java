package io.serviceregistry.node.testkit;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.concurrent.CompletableFuture;

/** Sends bytes as the request of any gRPC method, whether or not they are a valid message. */
public final class RawGrpcCall {
    private static final MethodDescriptor.Marshaller<InputStream> BYTES = new MethodDescriptor.Marshaller<>() {
        @Override
        public InputStream stream(InputStream message) {
            return message;
        }

        @Override
        public InputStream parse(InputStream message) {
            return InputStream.nullInputStream();
        }
    };

    private RawGrpcCall() {}

    /** Returns the status of the call. At its first response, the call is cancelled and counts as successful. */
    public static CompletableFuture<Status> send(Channel channel, String method, CallOptions options, byte[] request) {
        ClientCall<InputStream, InputStream> call = channel.newCall(
                MethodDescriptor.newBuilder(BYTES, BYTES)
                        .setType(MethodDescriptor.MethodType.UNKNOWN)
                        .setFullMethodName(method)
                        .build(),
                options);
        CompletableFuture<Status> result = new CompletableFuture<>();
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(InputStream response) {
                        result.complete(Status.OK);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        result.complete(status);
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(new ByteArrayInputStream(request));
        call.halfClose();
        return result.whenComplete((status, failure) -> call.cancel("done", null));
    }
}
