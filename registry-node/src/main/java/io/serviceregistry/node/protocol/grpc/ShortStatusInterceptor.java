package io.serviceregistry.node.protocol.grpc;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;

/**
 * Shortens the errors of gRPC's health service, which repeat the requested name in full. A client reports trailers above 8 KiB as an
 * internal error.
 */
final class ShortStatusInterceptor implements ServerInterceptor {
    private static final int MAX_LENGTH = 300;

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        ServerCall<Q, R> shortening = new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                super.close(shortened(status), trailers);
            }
        };
        return next.startCall(shortening, headers);
    }

    private static Status shortened(Status status) {
        String text = status.getDescription();
        return text == null || text.length() <= MAX_LENGTH
                ? status
                : status.withDescription(text.substring(0, MAX_LENGTH) + "...");
    }
}
