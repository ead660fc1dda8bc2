package io.serviceregistry.client.internal.channel;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.MethodDescriptor;

/**
 * Starts every call in the root gRPC {@link Context}, so that it does not inherit the cancellation and deadline of a server call that the
 * current thread is handling. Many of the client's calls are shared, or outlive the request that triggered them.
 */
final class RootContextInterceptor implements ClientInterceptor {

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        Context callers = Context.ROOT.attach();
        try {
            return next.newCall(method, options);
        } finally {
            Context.ROOT.detach(callers);
        }
    }
}
