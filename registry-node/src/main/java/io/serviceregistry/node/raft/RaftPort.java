package io.serviceregistry.node.raft;

import io.serviceregistry.node.connection.ConnectionRoom;
import io.serviceregistry.node.connection.PortLimits;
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
 * The threads and the limits of Ratis' server, which by itself limits the size of messages alone. The twin of {@code door.GrpcPort}.
 * gRPC takes a listening channel only together with threads for it.
 */
final class RaftPort {
    private static final EventLoopGroup ACCEPTING = loops("raft-accept", 1);

    /** A thread for each other member. */
    private static final EventLoopGroup WORKING = loops("raft-port", 4);

    private RaftPort() {}

    static NettyServerBuilder limit(NettyServerBuilder server, ConnectionRoom room) {
        PortLimits limits = room.limits();
        return server.bossEventLoopGroup(ACCEPTING)
                .workerEventLoopGroup(WORKING)
                .channelFactory(() -> listening(room))
                .maxInboundMetadataSize(PortLimits.MAX_HEADER_BYTES)
                .maxConcurrentCallsPerConnection(limits.calls())
                .maxRstFramesPerWindow(limits.resets(), PortLimits.RESET_WINDOW_SECONDS)
                .maxConnectionIdle(limits.idleTime().toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTime(limits.requestTime().toNanos(), TimeUnit.NANOSECONDS)
                .keepAliveTimeout(limits.pingTime().toNanos(), TimeUnit.NANOSECONDS);
    }

    private static ServerChannel listening(ConnectionRoom room) {
        ServerChannel channel = Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        channel.pipeline().addFirst(new RaftEntrance(room));
        return channel;
    }

    private static EventLoopGroup loops(String name, int threads) {
        ThreadFactory factory = new DefaultThreadFactory(name, true);
        return Epoll.isAvailable()
                ? new EpollEventLoopGroup(threads, factory)
                : new NioEventLoopGroup(threads, factory);
    }
}
