package io.serviceregistry.node.raft.workaround;

import org.apache.ratis.thirdparty.io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import org.apache.ratis.thirdparty.io.grpc.Metadata;
import org.apache.ratis.thirdparty.io.grpc.ServerCall;
import org.apache.ratis.thirdparty.io.grpc.ServerCallHandler;
import org.apache.ratis.thirdparty.io.grpc.ServerInterceptor;

/** Base class of interceptors that correct Raft requests before Ratis handles them. */
abstract class RequestRewritingGuard implements ServerInterceptor {
    /** Returns the request to pass on: the given one, or a replacement of the same type. */
    abstract Object rewrite(Object message);

    @Override
    public final <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
            @Override
            @SuppressWarnings("unchecked") // the replacement has the same message type
            public void onMessage(Q message) {
                super.onMessage((Q) rewrite(message));
            }
        };
    }
}
