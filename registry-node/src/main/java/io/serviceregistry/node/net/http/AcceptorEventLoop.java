package io.serviceregistry.node.net.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import io.serviceregistry.node.net.listener.ListenerSettings;
import java.util.concurrent.TimeUnit;

/** The event loop that accepts HTTP connections. It shuts down immediately, without Netty's quiet period of two seconds. */
public final class AcceptorEventLoop extends MultiThreadIoEventLoopGroup {
    private final ListenerSettings listener;

    public AcceptorEventLoop(String threadName, ListenerSettings listener) {
        super(1, new DefaultThreadFactory(threadName, true), NioIoHandler.newFactory());
        this.listener = listener;
    }

    /** Installs the acceptor here, because Armeria exposes its listening channel nowhere else. */
    @Override
    public ChannelFuture register(Channel listening) {
        listening.pipeline().addFirst(new ConnectionAcceptor(listener.quota(), listener.proxyProtocolSources()));
        return super.register(listening);
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        return super.shutdownGracefully(0, timeout, unit);
    }
}
