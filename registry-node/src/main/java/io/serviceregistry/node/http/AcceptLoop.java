package io.serviceregistry.node.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.serviceregistry.node.connection.ConnectionRoom;
import io.serviceregistry.node.door.Entrance;
import java.util.concurrent.TimeUnit;

/** The event loop that accepts HTTP connections. It shuts down immediately, without Netty's quiet period of two seconds. */
final class AcceptLoop extends MultiThreadIoEventLoopGroup {
    private final ConnectionRoom room;

    AcceptLoop(String threadName, ConnectionRoom room) {
        super(1, new DefaultThreadFactory(threadName, true), NioIoHandler.newFactory());
        this.room = room;
    }

    /** Installs the acceptor here, because Armeria exposes its listening channel nowhere else. */
    @Override
    public ChannelFuture register(Channel listening) {
        listening.pipeline().addFirst(new Entrance(room));
        return super.register(listening);
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        return super.shutdownGracefully(0, timeout, unit);
    }
}
