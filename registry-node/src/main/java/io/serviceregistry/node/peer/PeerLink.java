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
import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.door.CurrentContext;
import io.serviceregistry.node.door.GrpcPort;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.tls.Tls;
import io.serviceregistry.proto.peer.v1.ExchangeRequest;
import io.serviceregistry.proto.peer.v1.ExchangeResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The connection to one other node. Thread-safe, never blocks.
 *
 * <p>gRPC alone would come back slowly: it waits up to two minutes between attempts to connect, notices a peer that
 * swallows everything after ten seconds at the earliest, and then TCP keeps its own growing pauses. Nodes call each other
 * many times a second, so the calls themselves are the pulse: a failed connection is tried again with the next call, at
 * most every {@link #RECONNECT_EVERY}, and one on which nothing was answered for {@link #SILENT_FOR}, although something was asked, is
 * left by the next call. That call may come long after the others have given up, when the node can be reached again: TCP, on the old
 * connection, still pauses for as long as it could not.
 *
 * <p>An error does not count as an answer: it may come from another node that has taken over the address. A new connection looks the
 * name up again.
 */
final class PeerLink {
    static final Duration RECONNECT_EVERY = Duration.ofMillis(200);
    static final Duration SILENT_FOR = Duration.ofSeconds(2);

    static final Duration CONNECT_WITHIN = Duration.ofSeconds(1);

    /** Above a forwarded batch of 1 MiB and its answer. */
    private static final int MAX_MESSAGE_BYTES = 8 << 20;

    private final ManagedChannel channel;
    private final Exchanges exchanges;
    private final boolean dialsTls;
    private final Clock clock;
    private final Object lock = new Object();
    private long reconnectedAtNanos;
    /** When the first call since the last answer began. */
    private @Nullable Long silentSinceNanos;

    /** Only {@code nodeId} accepts the calls, unless it is {@link Tls#ANY_NODE}. */
    PeerLink(String nodeId, Address address, Tls tls, Clock clock) {
        this(nodeId, address, tls, clock, CONNECT_WITHIN);
    }

    @SuppressWarnings("deprecation") // gRPC has no other way to give one channel a resolver of its own
    PeerLink(String nodeId, Address address, Tls tls, Clock clock, Duration connectWithin) {
        NettyChannelBuilder builder = NettyChannelBuilder.forTarget(PeerResolver.TARGET);
        this.dialsTls = tls.mode().dialsTls();
        if (dialsTls) {
            builder.sslContext(CurrentContext.toNodes(tls)).overrideAuthority(nodeId);
        } else {
            builder.usePlaintext();
        }
        EventLoop loop = GrpcPort.OF_NODES.nextLoop();
        this.channel = builder.nameResolverFactory(PeerResolver.of(address))
                .eventLoopGroup(loop)
                .channelType(NioSocketChannel.class)
                .intercept(RecipientGuard.addressedTo(nodeId))
                .directExecutor() // whoever waits for an answer hands over by itself
                .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(connectWithin.toMillis()))
                .flowControlWindow(GrpcPort.WINDOW_BYTES)
                .maxInboundMessageSize(MAX_MESSAGE_BYTES)
                .keepAliveTime(10, TimeUnit.SECONDS)
                .keepAliveTimeout(2, TimeUnit.SECONDS)
                .keepAliveWithoutCalls(true)
                .disableRetry() // what to try again is decided above, where it is known what is safe
                .build();
        this.clock = clock;
        this.reconnectedAtNanos = clock.monotonicNanos();
        this.exchanges = new Exchanges(this, loop);
        followState(channel.getState(false));
    }

    /** Makes a call on a long-lived stream. The caller must not use {@code request} afterwards. */
    CompletableFuture<ExchangeResponse> exchange(ExchangeRequest.Builder request, Duration timeout) {
        checkConnection();
        return exchanges.call(request, timeout);
    }

    <Q, R> CompletableFuture<R> call(MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        checkConnection();
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(timeout.toNanos(), TimeUnit.NANOSECONDS);
        CompletableFuture<R> answer = new CompletableFuture<>();
        ClientCalls.asyncUnaryCall(newCall(method, options), request, new StreamObserver<R>() {
            @Override
            public void onNext(R response) {
                answered();
                answer.complete(response);
            }

            @Override
            public void onError(Throwable failure) {
                failed(Status.fromThrowable(failure));
                answer.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {
                if (!answer.isDone()) {
                    answer.completeExceptionally(Status.INTERNAL.asRuntimeException());
                }
            }
        });
        return answer;
    }

    /** Of this node itself: a call takes the end of the {@link Context} it is made in, and many are for others than who is served there. */
    <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
        Context served = Context.ROOT.attach();
        try {
            return channel.newCall(method, options);
        } finally {
            Context.ROOT.detach(served);
        }
    }

    void close() {
        channel.shutdownNow();
    }

    /** The channel leaves READY when its connection breaks, gets a GOAWAY because of its age, or is given up as silent. */
    private void followState(ConnectivityState state) {
        if (state != ConnectivityState.SHUTDOWN) {
            channel.notifyWhenStateChanged(state, () -> {
                if (state == ConnectivityState.READY) {
                    exchanges.connectionLeft();
                }
                followState(channel.getState(false));
            });
        }
    }

    private void checkConnection() {
        long nowNanos = clock.monotonicNanos();
        reconnect(nowNanos);
        leaveSilence(nowNanos);
    }

    private void reconnect(long nowNanos) {
        if (channel.getState(false) != ConnectivityState.TRANSIENT_FAILURE) {
            return;
        }
        synchronized (lock) {
            if (nowNanos - reconnectedAtNanos < RECONNECT_EVERY.toNanos()) {
                return;
            }
            reconnectedAtNanos = nowNanos;
        }
        channel.resetConnectBackoff();
    }

    void failed(Status status) {
        if (status.getCode() == Status.Code.UNAVAILABLE) {
            answered(); // there is no connection to leave
        }
    }

    void answered() {
        synchronized (lock) {
            silentSinceNanos = null;
        }
    }

    private void leaveSilence(long nowNanos) {
        if (dialsTls && channel.getState(false) != ConnectivityState.READY) {
            // A handshake is no silence: on a busy machine it takes seconds. Netty ends it after ten.
            answered();
            return;
        }
        synchronized (lock) {
            if (silentSinceNanos == null) {
                silentSinceNanos = nowNanos;
            }
            if (nowNanos - silentSinceNanos < SILENT_FOR.toNanos()) {
                return;
            }
            silentSinceNanos = nowNanos;
        }
        // The calls under way stay on the old connection, whatever becomes of it: that node may only be slow.
        channel.enterIdle();
    }
}
