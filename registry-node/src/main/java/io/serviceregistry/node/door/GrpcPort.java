package io.serviceregistry.node.door;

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
import io.serviceregistry.node.connection.ConnectionRoom;
import io.serviceregistry.node.connection.PortLimits;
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
public final class GrpcPort {
    public static final GrpcPort OF_CLIENTS =
            new GrpcPort("grpc", Math.max(2, Runtime.getRuntime().availableProcessors()), 4 << 10);

    /**
     * The transport of the peer port, with one thread for each other member. Outgoing connections to other members use the same threads.
     */
    public static final GrpcPort OF_NODES = new GrpcPort("peer", 4, 1 << 20);

    /**
     * The HTTP/2 flow-control window, equal to gRPC's initial default. Setting it disables auto-tuning
     * ({@code AbstractNettyHandler.FlowControlPinger}), which sends a ping for each message on an idle connection and so doubles the
     * packets of small calls. The window still allows 10 MB/s at a round-trip time of 100 ms.
     */
    public static final int WINDOW_BYTES = 1 << 20;

    private static final FastThreadLocal<Optional<EventExecutor>> CURRENT_LOOP = new FastThreadLocal<>() {
        @Override
        protected Optional<EventExecutor> initialValue() {
            return Stream.of(OF_CLIENTS, OF_NODES)
                    .flatMap(port -> StreamSupport.stream(port.working.spliterator(), false))
                    .filter(EventExecutor::inEventLoop)
                    .findFirst();
        }
    };

    /**
     * Maximum bytes read from one connection before the event loop writes responses and serves other connections. On the client port, that
     * is about 40 calls, or one TLS record of up to 16 KB. By default Netty reads up to a megabyte ({@code NioByteUnsafe.read}: 16 times 64
     * KB), which takes a cold node seconds to process and delays the lease renewals of other connections.
     */
    private final int turnBytes;

    private final EventLoopGroup accepting;
    private final EventLoopGroup working;

    private GrpcPort(String name, int threads, int turnBytes) {
        this.turnBytes = turnBytes;
        this.accepting = loops(name + "-accept", 1);
        this.working = loops(name + "-port", threads);
    }

    /** Returns the event loop of the calling thread, or null if the thread is not an event loop of the client or peer port. */
    public static @Nullable Executor currentLoop() {
        return Thread.currentThread() instanceof FastThreadLocalThread
                ? CURRENT_LOOP.get().orElse(null)
                : null;
    }

    /** Returns an event loop for an outgoing connection. */
    public EventLoop nextLoop() {
        return working.next();
    }

    /**
     * Applies the event loops and connection limits to a server builder. An endless header block needs no separate limit: no other frame
     * can interrupt it, so the keepalive ping times out.
     */
    @SuppressWarnings("deprecation") // the option has no other name in Netty 4.1
    public NettyServerBuilder limit(NettyServerBuilder server, ConnectionRoom room) {
        PortLimits limits = room.limits();
        return server.bossEventLoopGroup(accepting)
                .workerEventLoopGroup(working)
                .channelFactory(() -> listening(room))
                .withChildOption(
                        ChannelOption.RCVBUF_ALLOCATOR,
                        new AdaptiveRecvByteBufAllocator(64, 2048, turnBytes).maxMessagesPerRead(1))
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

    private static ServerChannel listening(ConnectionRoom room) {
        ServerChannel channel = new NioServerSocketChannel();
        channel.pipeline().addFirst(new Entrance(room));
        return channel;
    }

    @SuppressWarnings("deprecation") // a node that is embedded in Spring Boot 3 runs on its Netty 4.1
    private static EventLoopGroup loops(String name, int threads) {
        return new NioEventLoopGroup(threads, new DefaultThreadFactory(name, true));
    }
}
