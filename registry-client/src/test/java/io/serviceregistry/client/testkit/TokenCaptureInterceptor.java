package io.serviceregistry.client.testkit;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;

/** Exposes the token of the current call to the script of a {@link ScriptedNode}. */
public final class TokenCaptureInterceptor implements ServerInterceptor {
    private static final Context.Key<String> SENT = Context.keyWithDefault("authorization", "");

    /** Returns the authorization header of the current call, or an empty string if it has none. */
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
