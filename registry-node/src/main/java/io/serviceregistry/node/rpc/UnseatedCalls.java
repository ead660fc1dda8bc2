package io.serviceregistry.node.rpc;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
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
        call.close(Status.UNAVAILABLE.withDescription(refusal.get()), new Metadata());
        return new ServerCall.Listener<>() {};
    }
}
