package io.serviceregistry.node.net.listener;

import io.grpc.netty.NettyServerBuilder;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.serviceregistry.internal.PoolSizes;
import io.serviceregistry.node.net.limits.ConnectionQuota;
import io.serviceregistry.node.net.limits.PortLimits;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * The event loops and transport limits of a gRPC port. Client and peer ports have separate threads, because with gRPC's shared default
 * threads, client handshakes would delay traffic between nodes. Like Armeria's, the threads live as long as the process, because a call may
 * complete after its server has stopped.
 */
public final class GrpcTransport {
    public static final GrpcTransport FOR_CLIENTS = new GrpcTransport("grpc", PoolSizes.perProcessor(1), 4 << 10);

    /**
     * The transport of the peer port, with one thread for each other member. Outgoing connections to other members use the same threads.
     */
    public static final GrpcTransport FOR_PEERS = new GrpcTransport("peer", 4, 1 << 20);

    /**
     * The HTTP/2 flow-control window, equal to gRPC's initial default. Setting it disables auto-tuning
     * ({@code AbstractNettyHandler.FlowControlPinger}), which sends a ping for each message on an idle connection and so doubles the
     * packets of small calls. The window still allows 10 MB/s at a round-trip time of 100 ms.
     */
    public static final int WINDOW_BYTES = 1 << 20;

    private static final FastThreadLocal<Optional<EventExecutor>> CURRENT_LOOP = new FastThreadLocal<>() {
        @Override
        protected Optional<EventExecutor> initialValue() {
            return Stream.of(FOR_CLIENTS, FOR_PEERS)
                    .flatMap(port -> StreamSupport.stream(port.workerGroup.spliterator(), false))
                    .filter(EventExecutor::inEventLoop)
                    .findFirst();
        }
    };

    /**
     * Maximum bytes read from one connection before the event loop writes responses and serves other connections. On the client port, that
     * is about 40 calls, or one TLS record of up to 16 KB. By default Netty reads up to a megabyte ({@code NioByteUnsafe.read}: 16 times 64
     * KB), which takes a cold node seconds to process and delays the lease renewals of other connections.
     */
    private final int maxReadBytes;

    private final EventLoopGroup bossGroup;
    private final EventLoopGroup workerGroup;

    private GrpcTransport(String name, int threads, int maxReadBytes) {
        this.maxReadBytes = maxReadBytes;
        this.bossGroup = loops(name + "-accept", 1);
        this.workerGroup = loops(name + "-port", threads);
    }

    /** Returns the event loop of the calling thread, or null if the thread is not an event loop of the client or peer port. */
    public static @Nullable Executor currentLoop() {
        return Thread.currentThread() instanceof FastThreadLocalThread
                ? CURRENT_LOOP.get().orElse(null)
                : null;
    }

    /** Returns an event loop for an outgoing connection. */
    public EventLoop nextLoop() {
        return workerGroup.next();
    }

    /**
     * Applies the event loops and connection limits to a server builder. An endless header block needs no separate limit: no other frame
     * can interrupt it, so the keepalive ping times out.
     */
    @SuppressWarnings("deprecation") // the option has no other name in Netty 4.1
    public NettyServerBuilder configure(NettyServerBuilder server, ListenerSettings listener) {
        ConnectionQuota quota = listener.quota();
        PortLimits limits = quota.limits();
        if (this == FOR_CLIENTS) {
            workerGroup.forEach(loop -> quota.backlog().pacerOf(loop).enableSlowStart());
        }
        return server.bossEventLoopGroup(bossGroup)
                .workerEventLoopGroup(workerGroup)
                .channelFactory(() -> newServerChannel(listener))
                .withChildOption(
                        ChannelOption.RCVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(64, 2048, maxReadBytes).maxMessagesPerRead(1))
                .flowControlWindow(WINDOW_BYTES)
                .maxInboundMetadataSize(PortLimits.MAX_HEADER_BYTES)
                .maxConcurrentCallsPerConnection(limits.calls())
                .maxRstFramesPerWindow(limits.resets(), PortLimits.RESET_WINDOW_SECONDS)
                .maxConnectionIdle(limits.idleTime().toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTime(limits.requestTime().toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(limits.pingTime().toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true);
    }

    private ServerChannel newServerChannel(ListenerSettings listener) {
        ServerChannel channel = new NioServerSocketChannel();
        channel.pipeline().addFirst(new ConnectionAcceptor(listener.quota(), listener.proxyProtocolSources()));
        if (this == FOR_CLIENTS) {
            channel.pipeline().addLast(new TransportDeferringHandler());
        }
        return channel;
    }

    /** Creates event loops with daemon threads, which start on first use. */
    @SuppressWarnings("deprecation") // a node that is embedded in Spring Boot 3 runs on its Netty 4.1
    public static EventLoopGroup loops(String name, int threads) {
        return new NioEventLoopGroup(threads, new DefaultThreadFactory(name, true));
    }
}
