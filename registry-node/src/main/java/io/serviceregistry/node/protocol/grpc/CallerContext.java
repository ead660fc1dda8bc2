package io.serviceregistry.node.protocol.grpc;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.serviceregistry.internal.ConsumerHeader;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.config.value.TrustedProxies;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.net.limits.ConnectionSlot;
import java.time.Duration;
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

    /** The caller, whose timeout is replaced when an operation starts. */
    private static final Context.Key<ApiCaller> CALLER =
            Context.keyWithDefault("caller", new ApiCaller("", Duration.ZERO, RequestCredentials.NONE));

    private final TrustedProxies proxies;

    CallerContext(TrustedProxies proxies) {
        this.proxies = proxies;
    }

    /** Returns the caller of the current gRPC call. */
    public static ApiCaller current() {
        return CALLER.get().withTimeout(CallTimeout.current());
    }

    /** Returns the caller of the current gRPC call, without a timeout. */
    static ApiCaller withoutTimeout() {
        return CALLER.get();
    }

    /** Returns the caller of the current streaming call, with a timeout that covers only the start of the stream. */
    public static ApiCaller forStreamStart() {
        return CALLER.get().withTimeout(CallTimeout.forStreamStart());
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

    /** Returns the current gRPC context with the given caller added. */
    static Context withCaller(ApiCaller caller) {
        return Context.current().withValue(CALLER, caller);
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Iterable<String> forwardedFor = Objects.requireNonNullElse(headers.getAll(FORWARDED_FOR), List.of());
        ConnectionSlot slot = call.getAttributes().get(ClientConnectionNegotiator.SLOT);
        String address =
                slot == null ? "" : proxies.caller(slot.address(), forwardedFor).getHostAddress();
        RequestCredentials credentials = RequestCredentials.of(
                Objects.requireNonNullElse(headers.getAll(AUTHORIZATION), List.of()),
                call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
        ConsumerProtocol protocol = switch (Objects.requireNonNullElse(headers.get(ConsumerHeader.KEY), "")) {
            case ConsumerHeader.FEDERATION -> ConsumerProtocol.FEDERATION;
            case ConsumerHeader.NONE -> ConsumerProtocol.NONE;
            default -> ConsumerProtocol.GRPC;
        };
        ApiCaller caller = new ApiCaller(address, Duration.ZERO, credentials, protocol)
                .reporting(headers.get(ConsumerHeader.REPORTED_SERVICE))
                .withSignals(ReconnectInterceptor.currentSignal(), Context.current()::isCancelled);
        return Contexts.interceptCall(withCaller(caller), call, headers, next);
    }
}
