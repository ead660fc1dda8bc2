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
 * The threads and the limits of a gRPC server. gRPC would run all servers and channels on the same threads, where the handshakes of
 * clients hold up what nodes say to one another. The threads are the process's, as those of the HTTP library are: a call may be
 * answered after its server has stopped.
 */
public final class GrpcPort {
    public static final GrpcPort OF_CLIENTS =
            new GrpcPort("grpc", Math.max(2, Runtime.getRuntime().availableProcessors()), 4 << 10);

    /** A thread for each other member. The connections that this node opens to other members use them too. */
    public static final GrpcPort OF_NODES = new GrpcPort("peer", 4, 1 << 20);

    /**
     * The window that gRPC begins with. Unless it is set, gRPC tunes it by a ping for each message that comes to a quiet connection
     * ({@code AbstractNettyHandler.FlowControlPinger}), which doubles the packets of small calls. It still carries 10 MB a second
     * over a round trip of 100 ms.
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
     * So much is read of one connection before answers are written and other connections are read: some forty calls of a client,
     * with TLS a record of up to 16 KB.
     * Netty would read up to a megabyte first ({@code NioByteUnsafe.read}: 16 times 64 KB). The calls in it take a cold node seconds,
     * in which no lease of another connection would be renewed.
     */
    private final int turnBytes;

    private final EventLoopGroup accepting;
    private final EventLoopGroup working;

    private GrpcPort(String name, int threads, int turnBytes) {
        this.turnBytes = turnBytes;
        this.accepting = loops(name + "-accept", 1);
        this.working = loops(name + "-port", threads);
    }

    /** Returns the event loop of the calling thread, or null if the thread belongs to neither port. */
    public static @Nullable Executor currentLoop() {
        return Thread.currentThread() instanceof FastThreadLocalThread
                ? CURRENT_LOOP.get().orElse(null)
                : null;
    }

    /** Returns an event loop for an outgoing connection. */
    public EventLoop nextLoop() {
        return working.next();
    }

    /** Headers that never end need no limit of their own: nothing can come between them, so the ping goes unanswered. */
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
