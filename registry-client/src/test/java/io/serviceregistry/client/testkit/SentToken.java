package io.serviceregistry.client.testkit;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/** Lets the script of a {@link ScriptedNode} see the token of the call that it answers. */
public final class SentToken implements ServerInterceptor {
    private static final Context.Key<String> SENT = Context.keyWithDefault("authorization", "");

    /** The header; empty without one. */
    public static String current() {
        return SENT.get();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        String sent = headers.get(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER));
        return Contexts.interceptCall(Context.current().withValue(SENT, sent), call, headers, next);
    }
}
