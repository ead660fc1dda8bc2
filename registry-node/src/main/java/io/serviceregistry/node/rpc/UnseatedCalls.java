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
 * Tells the calls of a connection for which there is no room why, by the code on which clients turn to another node. A GOAWAY in its
 * place would count as a connection that worked, and be dialled again without a pause.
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
