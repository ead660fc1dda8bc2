package io.serviceregistry.node.protocol.grpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.serviceregistry.node.api.error.NotServingException;
import java.util.Objects;
import java.util.Optional;

/**
 * Rejects the calls of a connection that exceeds the connection limit with {@code UNAVAILABLE} and the reason, so that the client fails
 * over to another node. After a GOAWAY, the client would treat the connection as successful and reconnect without backoff.
 */
final class ConnectionLimitInterceptor implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Optional<String> rejection = Objects.requireNonNull(call.getAttributes().get(ClientConnectionNegotiator.SLOT))
                .findRejection();
        if (rejection.isEmpty()) {
            return next.startCall(call, headers);
        }
        return GrpcErrorMapper.reject(
                call, new NotServingException(NotServingException.Reason.NOT_READY, rejection.get()));
    }
}
