package io.serviceregistry.client.internal.channel;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.netty.channel.EventLoopGroup;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.NodeTransport;
import io.serviceregistry.client.internal.tls.ClientTlsContexts;
import io.serviceregistry.internal.LastKnownHostResolver;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.net.InetAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Owns the gRPC channels to the nodes and sends unary calls over them. Each node has at most one shared channel, which is opened by its
 * first call, and may have dedicated channels for the watches that do not fit on it.
 *
 * <p>A shared channel that fails to connect is discarded. gRPC would keep reconnecting it although the client has moved to another node,
 * and would fail calls while a new handshake is in progress.
 *
 * <p>Thread-safe.
 */
public final class NodeChannelPool implements NodeTransport, AutoCloseable {

    /** The time for calls to finish on a replaced connection, whose node may only be slow. Its watches move afterwards. */
    private static final long DRAIN_SECONDS = 3;

    private static final long MAX_UNUSED_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final int MAX_CHANNELS = 64; // limit for channels to addresses that were not configured

    private static final AttemptFailure CLIENT_CLOSED =
            new AttemptFailure(Status.CANCELLED.withDescription("client closed"), null, false);
    private static final AttemptFailure CONNECTION_CLOSED =
            new AttemptFailure(Status.UNAVAILABLE.withDescription("the connection was closed"), null, false);

    private final Set<String> configured;
    private final Executor executor;
    private final EventLoopGroup eventLoops = SharedEventLoops.acquire();
    private final NodeChannelFactory factory;
    private final @Nullable BearerToken token;
    private final AtomicLong certificateChanges = new AtomicLong();

    private final Map<String, SharedChannel> channels = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Boolean>> handshakes = new ConcurrentHashMap<>();
    private final Map<ManagedChannel, String> dedicated = new HashMap<>(); // to the address; guarded by this
    private boolean closed; // guarded by this; no channel is opened once it is set
    private final Set<ManagedChannel> draining =
            new HashSet<>(); // guarded by this; discarded, but may still have calls
    private volatile boolean hasConnected;
    private volatile BiConsumer<String, ConnectivityState> listener = (address, state) -> {};

    private record SharedChannel(ManagedChannel channel, NodeSocketFactory sockets, ChannelUsage usage) {
        boolean isIn(ConnectivityState state) {
            return channel.getState(false) == state;
        }
    }

    /**
     * Creates channels whose callbacks run on {@code executor}. Channels to {@code configured} nodes are never evicted.
     *
     * @param tls null for plaintext
     * @param token null to send no token
     * @param options applied to each channel last
     */
    public NodeChannelPool(
            List<String> configured,
            Executor executor,
            @Nullable ClientTlsContexts tls,
            @Nullable BearerToken token,
            Consumer<NettyChannelBuilder> options) {
        this(configured, executor, tls, token, options, InetAddress::getAllByName);
    }

    NodeChannelPool(
            List<String> configured,
            Executor executor,
            @Nullable ClientTlsContexts tls,
            @Nullable BearerToken token,
            Consumer<NettyChannelBuilder> options,
            LastKnownHostResolver.HostLookup hosts) {
        this.configured = Set.copyOf(configured);
        this.executor = executor;
        this.token = token;
        Consumer<NettyChannelBuilder> threads =
                channel -> channel.executor(executor).eventLoopGroup(eventLoops);
        this.factory = new NodeChannelFactory(this.configured.size() == 1, tls, token, threads.andThen(options), hosts);
    }

    @Override
    public <Q, R> CompletableFuture<R> send(
            String address, MethodDescriptor<Q, R> method, Q request, long timeoutNanos) {
        return send(() -> channelTo(address), address, method, request, timeoutNanos);
    }

    /**
     * Opens another connection to an address, and requests the status of the node that it reaches. If {@code isBetter} accepts that
     * status, the connection replaces the shared one, which is drained together with the dedicated ones. Otherwise it is closed.
     */
    public synchronized void replaceIf(
            String address, long timeoutNanos, Predicate<StatusResponse> isBetter, Runnable onReplaced) {
        if (closed) {
            return;
        }
        factory.orderOf(address).avoidConnected();
        SharedChannel next = newShared(address);
        dedicated.put(next.channel(), address);
        var method = AdminServiceGrpc.getStatusMethod();
        var unused = send(next::channel, address, method, StatusRequest.getDefaultInstance(), timeoutNanos)
                .whenComplete((status, failure) -> {
                    if (failure == null && isBetter.test(status)) {
                        replace(address, next);
                        onReplaced.run();
                    } else {
                        release(next.channel());
                    }
                });
    }

    private synchronized void replace(String address, SharedChannel next) {
        if (dedicated.remove(next.channel()) != null) { // null if the client is closed
            SharedChannel former = channels.put(address, next);
            onStateChanged(address, next);
            if (former != null) {
                drain(former.channel());
            }
            for (ManagedChannel channel : List.copyOf(dedicated.keySet())) {
                if (dedicated.remove(channel, address)) {
                    drain(channel);
                }
            }
        }
    }

    private void drain(ManagedChannel channel) {
        draining.removeIf(ManagedChannel::isTerminated);
        draining.add(channel.shutdown());
        var unused = eventLoops.schedule(channel::shutdownNow, DRAIN_SECONDS, TimeUnit.SECONDS);
    }

    private <Q, R> CompletableFuture<R> send(
            Supplier<@Nullable Channel> source,
            String address,
            MethodDescriptor<Q, R> method,
            Q request,
            long timeoutNanos) {
        StreamProgressTracer trace = new StreamProgressTracer();
        Channel channel;
        try {
            channel = source.get();
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(noConnection(e));
        }
        if (channel == null) {
            return CompletableFuture.failedFuture(CLIENT_CLOSED);
        }
        ClientCall<Q, R> call = channel.newCall(
                method,
                CallOptions.DEFAULT
                        .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS)
                        .withExecutor(executor) // the options may have set another one for streams
                        .withStreamTracerFactory(trace));
        UnaryObserver<R> response = new UnaryObserver<>(call, trace, failure -> factory.explain(failure, address));
        ClientCalls.asyncUnaryCall(call, request, response);
        return response.future;
    }

    /**
     * Connects the shared channel to a node. The future completes after the handshake, or fails with an {@link AttemptFailure}. Cancelling
     * it closes the channel, once the calls that wait for it have started.
     */
    public synchronized CompletableFuture<?> connect(String address) {
        ManagedChannel channel;
        try {
            channel = channelTo(address);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(noConnection(e));
        }
        SharedChannel shared = channels.get(address);
        if (channel == null || shared == null) {
            return CompletableFuture.failedFuture(CLIENT_CLOSED);
        }
        if (channel.getState(true) == ConnectivityState.READY) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> handshake = handshakes.computeIfAbsent(address, key -> new CompletableFuture<>());
        var unused = handshake.whenComplete((ready, error) -> {
            if (handshakes.remove(address, handshake)) { // cancelled
                discard(address, shared);
            }
        });
        return handshake;
    }

    /** Sets the only listener for the states of the shared channels. It runs under this pool's lock, and must not block. */
    public void setListener(BiConsumer<String, ConnectivityState> newListener) {
        listener = newListener;
    }

    /** Returns the shared channel to a node, or null if the client is closed. */
    public @Nullable ManagedChannel channelTo(String address) {
        SharedChannel shared = channels.get(address);
        return shared == null || shared.isIn(ConnectivityState.TRANSIENT_FAILURE)
                ? openShared(address)
                : shared.channel();
    }

    /** Returns the stream limit of the shared channel to a node, or {@link Integer#MAX_VALUE} if none is known. */
    int streamLimit(String address) {
        SharedChannel shared = channels.get(address);
        return shared == null ? Integer.MAX_VALUE : shared.sockets().streamLimit();
    }

    /** Returns true if any shared channel has ever completed its handshake. */
    public boolean hasConnected() {
        return hasConnected;
    }

    /** Returns the number of shared channels. */
    public int size() {
        return channels.size();
    }

    /** Closes the unused shared channels to other nodes. One that is still connecting is closed at once, to save its node the handshake. */
    public synchronized void closeUnusedExcept(String preferred, long nowNanos) {
        channels.forEach((address, shared) -> {
            long allowedNanos = shared.isIn(ConnectivityState.READY) ? MAX_UNUSED_NANOS : 0;
            if (shared.usage().pollIdleNanos(nowNanos) > allowedNanos
                    && !address.equals(preferred)
                    && !handshakes.containsKey(address)) {
                discard(address, shared);
            }
        });
    }

    /** Opens a dedicated channel to a node, which must be {@link #release released}. Returns null if the client is closed. */
    synchronized @Nullable ManagedChannel openDedicated(String address) {
        if (closed) {
            return null;
        }
        ManagedChannel channel =
                factory.builderFor(address, new NodeSocketFactory()).build();
        dedicated.put(channel, address);
        return channel;
    }

    /** Shuts down a dedicated channel. Calls in flight may finish. */
    synchronized void release(ManagedChannel channel) {
        dedicated.remove(channel);
        channel.shutdown();
    }

    /**
     * Makes new calls use new connections, because an open connection keeps its old certificate even after expiry. Calls in flight
     * continue.
     */
    public synchronized void certificateChanged() {
        openChannels().forEach(ManagedChannel::enterIdle);
        channels.forEach(
                (address, shared) -> shared.channel().getState(handshakes.containsKey(address))); // repeats a dial
        certificateChanges.incrementAndGet();
    }

    /** Returns a counter that increases whenever the token or the client certificate changes. */
    public long credentialChanges() {
        return certificateChanges.get() + (token == null ? 0 : token.changes());
    }

    /** Cancels all calls and closes all connections. Waits up to about one second. */
    @Override
    public void close() {
        List<ManagedChannel> all;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            all = Stream.concat(openChannels(), draining.stream()).toList();
            channels.clear();
            dedicated.clear();
        }
        all.forEach(ManagedChannel::shutdownNow);
        try {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
            for (ManagedChannel channel : all) {
                channel.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            SharedEventLoops.release();
        }
    }

    private synchronized @Nullable ManagedChannel openShared(String address) {
        if (closed) {
            return null;
        }
        SharedChannel existing = channels.get(address);
        if (existing != null) {
            if (!existing.isIn(ConnectivityState.TRANSIENT_FAILURE)) {
                return existing.channel();
            }
            discard(address, existing);
        }
        SharedChannel shared = newShared(address);
        channels.put(address, shared);
        listener.accept(address, ConnectivityState.CONNECTING);
        shared.channel().notifyWhenStateChanged(ConnectivityState.IDLE, () -> onStateChanged(address, shared));
        if (channels.size() > configured.size() + MAX_CHANNELS) {
            closeAllExcept(Set.of(address));
        }
        return shared.channel();
    }

    private SharedChannel newShared(String address) {
        NodeSocketFactory sockets = new NodeSocketFactory();
        ChannelUsage usage = new ChannelUsage();
        return new SharedChannel(
                factory.builderFor(address, sockets).intercept(usage).build(), sockets, usage);
    }

    private synchronized void onStateChanged(String address, SharedChannel shared) {
        ConnectivityState state = shared.channel().getState(false);
        if (state == ConnectivityState.READY) {
            hasConnected = true;
        }
        if (state == ConnectivityState.TRANSIENT_FAILURE) {
            discard(address, shared);
        } else if (shared == channels.get(address)) {
            listener.accept(address, state);
            if (state != ConnectivityState.CONNECTING) {
                endHandshake(address, shared, state);
            }
            shared.channel().notifyWhenStateChanged(state, () -> onStateChanged(address, shared));
        }
    }

    /** Reports the result to the caller of {@link #connect}, if there is one. */
    private void endHandshake(String address, SharedChannel shared, ConnectivityState state) {
        CompletableFuture<Boolean> handshake = handshakes.remove(address);
        if (handshake == null) {
            return;
        }
        if (state == ConnectivityState.READY) {
            handshake.complete(true);
        } else if (state == ConnectivityState.TRANSIENT_FAILURE) {
            // gRPC reveals the cause only to a call, which fails without being sent.
            var unused = send(
                            shared::channel,
                            address,
                            AdminServiceGrpc.getStatusMethod(),
                            StatusRequest.getDefaultInstance(),
                            MAX_UNUSED_NANOS)
                    .whenComplete((status, error) -> handshake.completeExceptionally(
                            error instanceof AttemptFailure failure && !failure.sent() ? failure : CONNECTION_CLOSED));
        } else {
            handshake.completeExceptionally(CONNECTION_CLOSED);
        }
    }

    private static AttemptFailure noConnection(RuntimeException cause) {
        return new AttemptFailure(
                Status.UNAVAILABLE
                        .withDescription("no connection: " + cause.getMessage())
                        .withCause(cause),
                null,
                false);
    }

    private synchronized void discard(String address, SharedChannel shared) {
        if (channels.remove(address, shared)) {
            endHandshake(address, shared, shared.channel().getState(false));
            draining.removeIf(ManagedChannel::isTerminated);
            draining.add(shared.channel());
            // A call that has no stream yet would report the shutdown, instead of why the connection failed.
            shared.usage().afterStartingCalls(shared.channel()::shutdown);
            listener.accept(address, ConnectivityState.SHUTDOWN);
        }
    }

    private Stream<ManagedChannel> openChannels() {
        return Stream.concat(channels.values().stream().map(SharedChannel::channel), dedicated.keySet().stream());
    }

    /**
     * Shuts down the channels to nodes that are neither configured nor in {@code addresses}. Calls in flight finish, and a later call opens
     * a new channel.
     */
    public synchronized void closeAllExcept(Collection<String> addresses) {
        channels.forEach((address, shared) -> {
            if (!configured.contains(address) && !addresses.contains(address)) {
                discard(address, shared);
            }
        });
    }
}
