package io.serviceregistry.node.protocol.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.config.value.TrustedProxies;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Provides the caller of the current gRPC call. As an interceptor, stores the client address and credentials of each call in the gRPC
 * context.
 */
public final class CallerContext implements ServerInterceptor {
    /** The end of an in-process call, whose context is never cancelled. */
    static final Context.Key<CompletionStage<?>> ENDED = Context.key("ended");

    static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> FORWARDED_FOR =
            Metadata.Key.of(TrustedProxies.HEADER, Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<String> ADDRESS = Context.keyWithDefault("caller-address", "");
    private static final Context.Key<RequestCredentials> CREDENTIALS =
            Context.keyWithDefault("caller-credentials", RequestCredentials.NONE);

    private final TrustedProxies proxies;

    CallerContext(TrustedProxies proxies) {
        this.proxies = proxies;
    }

    /** Returns the caller of the current gRPC call. */
    public static ApiCaller current() {
        return new ApiCaller(ADDRESS.get(), CallTimeout.current(), CREDENTIALS.get());
    }

    /** Returns the caller of the current streaming call, with a timeout that covers only the start of the stream. */
    public static ApiCaller forStreamStart() {
        return new ApiCaller(ADDRESS.get(), CallTimeout.forStreamStart(), CREDENTIALS.get());
    }

    /** Returns a future that completes when the current gRPC call has ended or was cancelled. */
    public static CompletionStage<?> cancellation() {
        CompletionStage<?> inProcess = ENDED.get();
        if (inProcess != null) {
            return inProcess;
        }
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        Context.current().addListener(context -> cancelled.complete(null), Runnable::run);
        return cancelled;
    }

    /** Returns the current gRPC context with the given caller address and credentials added. */
    static Context withCaller(String address, RequestCredentials credentials) {
        return Context.current().withValues(ADDRESS, address, CREDENTIALS, credentials);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Iterable<String> forwardedFor = Objects.requireNonNullElse(headers.getAll(FORWARDED_FOR), List.of());
        String address = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InetSocketAddress remote
                ? proxies.caller(remote.getAddress(), forwardedFor).getHostAddress()
                : "";
        RequestCredentials credentials = RequestCredentials.of(
                Objects.requireNonNullElse(headers.getAll(AUTHORIZATION), List.of()),
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        return Contexts.interceptCall(withCaller(address, credentials), call, headers, next);
    }
}
