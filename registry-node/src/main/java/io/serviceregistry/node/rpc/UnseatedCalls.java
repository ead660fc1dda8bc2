package io.serviceregistry.node.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.node.door.Failures;
import io.serviceregistry.node.service.NotServingException;
import java.util.Objects;
import java.util.Optional;

/**
 * Rejects the calls of a connection that exceeds the connection limit with {@code UNAVAILABLE} and the reason, so that the client fails
 * over to another node. After a GOAWAY, the client would treat the connection as successful and reconnect without backoff.
 */
final class UnseatedCalls implements ServerInterceptor {
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Optional<String> refusal = Objects.requireNonNull(call.getAttributes().get(ClientConnections.SEAT))
                .findRefusal();
        if (refusal.isEmpty()) {
            return next.startCall(call, headers);
        }
        StatusRuntimeException full = StatusMapper.toStatus(
                new NotServingException(NotServingException.Reason.NOT_READY, refusal.get()), Failures.Kind.WRITE);
        call.close(full.getStatus(), full.getTrailers());
        return new ServerCall.Listener<>() {};
    }
}
