package io.serviceregistry.node.raft.transport;

import io.serviceregistry.node.net.limits.ConnectionQuota;
import io.serviceregistry.node.net.limits.PortLimits;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.netty.channel.EventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.ServerChannel;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.EpollServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.channel.nio.NioEventLoopGroup;
import org.apache.ratis.thirdparty.io.netty.channel.socket.nio.NioServerSocketChannel;
import org.apache.ratis.thirdparty.io.netty.util.concurrent.DefaultThreadFactory;

/**
 * Sets the connection limits and event loops of Ratis' gRPC server, which by itself limits only the message size. gRPC accepts a custom
 * server channel only together with event loops. The counterpart of {@code net.listener.GrpcTransport}.
 */
public final class RaftPortLimits {
    private static final EventLoopGroup BOSS_GROUP = loops("raft-accept", 1);

    /** Worker event loops of the Raft port: one for each other member of a five-node cluster. */
    private static final EventLoopGroup WORKER_GROUP = loops("raft-port", 4);

    private RaftPortLimits() {}

    public static NettyServerBuilder limit(NettyServerBuilder server, ConnectionQuota limiter) {
        PortLimits limits = limiter.limits();
        return server.bossEventLoopGroup(BOSS_GROUP)
                .workerEventLoopGroup(WORKER_GROUP)
                .channelFactory(() -> newServerChannel(limiter))
                .maxInboundMetadataSize(PortLimits.MAX_HEADER_BYTES)
                .maxConcurrentCallsPerConnection(limits.calls())
                .maxRstFramesPerWindow(limits.resets(), PortLimits.RESET_WINDOW_SECONDS)
                .maxConnectionIdle(limits.idleTime().toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTime(limits.requestTime().toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(limits.pingTime().toNanos(), TimeUnit.NANOSECONDS);
    }

    private static ServerChannel newServerChannel(ConnectionQuota limiter) {
        ServerChannel channel = Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        channel.pipeline().addFirst(new RaftConnectionAcceptor(limiter));
        return channel;
    }

    private static EventLoopGroup loops(String name, int threads) {
        ThreadFactory factory = new DefaultThreadFactory(name, true);
        return Epoll.isAvailable()
                ? new EpollEventLoopGroup(threads, factory)
                : new NioEventLoopGroup(threads, factory);
    }
}
