package io.serviceregistry.node.peer;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.serviceregistry.internal.HostNameResolver;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.net.listener.GrpcTransport;
import io.serviceregistry.node.net.listener.ReloadingSslContext;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.proto.peer.v1.ExchangeRequest;
import io.serviceregistry.proto.peer.v1.ExchangeResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC channel to one other node, with fast failure detection and reconnection. Thread-safe and non-blocking.
 *
 * <p>gRPC alone recovers slowly: it backs off for up to two minutes between connection attempts, takes at least ten seconds to detect a
 * peer that drops all packets, and TCP adds its own retransmission backoff. Nodes call each other many times a second, so the calls serve
 * as heartbeats. A failed connection is retried with the next call, at most every {@link #RECONNECT_INTERVAL}. If requests have had no
 * response for {@link #UNRESPONSIVE_TIMEOUT}, the next call opens a new connection. This applies even if that call comes much later, when the node is
 * reachable again, because TCP on the old connection may back off for as long as the outage lasted.
 *
 * <p>An error does not count as a response, since it may come from another node that has taken over the address. A new connection resolves
 * the host name again.
 */
final class PeerChannel {
    static final Duration RECONNECT_INTERVAL = Duration.ofMillis(200);
    static final Duration UNRESPONSIVE_TIMEOUT = Duration.ofSeconds(2);

    static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

    /** Maximum size of a received message. Exceeds a forwarded batch of 1 MiB and its response. */
    static final int MAX_MESSAGE_BYTES = 8 << 20;

    private final ManagedChannel channel;
    private final CallMultiplexer multiplexer;
    private final boolean dialsTls;
    private final Clock clock;
    private final Object lock = new Object();
    private long reconnectedAtNanos;
    /** Start time of the first call since the last response, or null if there was no such call. */
    private @Nullable Long waitingSinceNanos;

    /** Creates a channel whose calls only the node {@code nodeId} accepts, or any node for {@link NodeTls#ANY_NODE}. */
    PeerChannel(String nodeId, HostPort address, NodeTls tls, Clock clock) {
        this(nodeId, address, tls, clock, CONNECT_TIMEOUT);
    }

    @SuppressWarnings("deprecation") // gRPC has no other way to set a resolver per channel
    PeerChannel(String nodeId, HostPort address, NodeTls tls, Clock clock, Duration connectTimeout) {
        var destination = new HostNameResolver.Destination(address.host(), address.port(), "peer", false);
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(HostNameResolver.target(destination));
        this.dialsTls = tls.mode().dialsTls();
        if (dialsTls) {
            builder.sslContext(ReloadingSslContext.toNodes(tls)).overrideAuthority(nodeId);
        } else {
            builder.usePlaintext();
        }
        EventLoop loop = GrpcTransport.FOR_PEERS.nextLoop();
        this.channel = builder.nameResolverFactory(HostNameResolver.of(destination, HostPort.HOSTS))
                .eventLoopGroup(loop)
                .channelType(NioSocketChannel.class)
                .intercept(RecipientCheckInterceptor.addressedTo(nodeId))
                .directExecutor() // callers switch threads themselves if needed
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(connectTimeout.toMillis()))
                .flowControlWindow(GrpcTransport.WINDOW_BYTES)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(2, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true)
                .disableRetry() // only the callers can determine whether a retry is safe
                .build();
        this.clock = clock;
        this.reconnectedAtNanos = clock.monotonicNanos();
        this.multiplexer = new CallMultiplexer(this, loop);
        followState(channel.getState(false));
    }

    /** Sends a request on a long-lived stream. The caller must not use {@code request} afterwards. */
    CompletableFuture<ExchangeResponse> exchange(ExchangeRequest.Builder request, Duration timeout) {
        checkConnection();
        return multiplexer.call(request, timeout);
    }

    <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        checkConnection();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
        CompletableFuture<R> result = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(newCall(method, options), request, new StreamObserver<R>() {
            @Override
            public void onNext(R response) {
                markResponsive();
                result.complete(response);
            }

            @Override
            public void onError(Throwable failure) {
                onFailure(Status.fromThrowable(failure));
                result.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                if (!result.isDone()) {
                    result.completeExceptionally(Status.INTERNAL.asRuntimeException());
                }
            }
        });
        return result;
    }

    /** Creates a call without a deadline. It retries a failed connection, but is no heartbeat, because it may never get a response. */
    <Q, R> ClientCall<Q, R> newStream(MethodDescriptor<Q, R> method) {
        reconnect(clock.monotonicNanos());
        return newCall(method, CallOptions.DEFAULT);
    }

    /**
     * Creates a call in the root {@link Context}. Otherwise it would be cancelled with the client request that triggered it, although it
     * often serves other requests too.
     */
    <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        Context previous = Context.ROOT.attach();
        try {
            return channel.newCall(method, options);
        } finally {
            Context.ROOT.detach(previous);
        }
    }

    void closeWhenIdle() {
        channel.shutdown();
    }

    void close() {
        channel.shutdownNow();
    }

    /** Retires the streams if the channel leaves READY: its connection broke, got a GOAWAY for its age, or became unresponsive. */
    private void followState(ConnectivityState state) {
        if (state != ConnectivityState.SHUTDOWN) {
            channel.notifyWhenStateChanged(state, () -> {
                if (state == ConnectivityState.READY) {
                    multiplexer.onConnectionLost();
                }
                followState(channel.getState(false));
            });
        }
    }

    private void checkConnection() {
        long nowNanos = clock.monotonicNanos();
        reconnect(nowNanos);
        dropIfUnresponsive(nowNanos);
    }

    private void reconnect(long nowNanos) {
        if (channel.getState(false) != ConnectivityState.TRANSIENT_FAILURE) {
            return;
        }
        synchronized (lock) {
            if (nowNanos - reconnectedAtNanos < RECONNECT_INTERVAL.toNanos()) {
                return;
            }
            reconnectedAtNanos = nowNanos;
        }
        channel.resetConnectBackoff();
    }

    void onFailure(Status status) {
        if (status.getCode() == Status.Code.UNAVAILABLE) {
            markResponsive(); // there is no connection to drop
        }
    }

    void markResponsive() {
        synchronized (lock) {
            waitingSinceNanos = null;
        }
    }

    private void dropIfUnresponsive(long nowNanos) {
        if (dialsTls && channel.getState(false) != ConnectivityState.READY) {
            // A TLS handshake does not count as unresponsiveness: it takes seconds on a busy machine. Netty aborts it
            // after ten seconds.
            markResponsive();
            return;
        }
        synchronized (lock) {
            if (waitingSinceNanos == null) {
                waitingSinceNanos = nowNanos;
            }
            if (nowNanos - waitingSinceNanos < UNRESPONSIVE_TIMEOUT.toNanos()) {
                return;
            }
            waitingSinceNanos = nowNanos;
        }
        // In-flight calls stay on the old connection, since the peer may only be slow.
        channel.enterIdle();
    }
}
