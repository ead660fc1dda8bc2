package io.serviceregistry.cli.agent.api;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.PrematureChannelClosureException;
import io.netty.handler.timeout.ReadTimeoutException;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Accepts and counts the connections of one API of the agent, and owns the event loop that serves them. The agent's own API and its Consul
 * API each have a listener. Thread-safe.
 */
public final class AgentListener implements AutoCloseable {
    public static final int MAX_CONNECTIONS = 1_024;

    private final String title;
    private final AgentListenAddresses addresses;
    private final Consumer<String> log;
    private final EventLoopGroup loops;
    private final AtomicInteger connections = new AtomicInteger();

    /** Creates a listener that is not bound yet. {@code title} names the API in the log. */
    public AgentListener(String title, String threadName, AgentListenAddresses addresses, Consumer<String> log) {
        this.title = title;
        this.addresses = addresses;
        this.log = log;
        loops = new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory(threadName, true), NioIoHandler.newFactory());
    }

    public EventLoop loop() {
        return loops.next();
    }

    public AgentListenAddresses addresses() {
        return addresses;
    }

    /** Binds to the given port, or to a free port if it is 0, and returns the URLs for the log. {@code setUp} adds a connection's handlers. */
    public String listen(int port, Consumer<Channel> setUp) throws IOException {
        ServerBootstrap server = new ServerBootstrap()
                .group(loops)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        connections.incrementAndGet();
                        channel.closeFuture().addListener(closed -> connections.decrementAndGet());
                        setUp.accept(channel);
                    }
                });
        return addresses.bind(server, port);
    }

    /** Returns true if a connection that has just become active exceeds the limit. Its handler must reject it in the format of its API. */
    public boolean hasTooManyConnections() {
        return connections.get() > MAX_CONNECTIONS;
    }

    /** Closes a connection, and logs the error unless the caller has only disconnected or been idle. */
    public void closeAfterError(Channel channel, Throwable cause) {
        if (!(cause instanceof IOException
                || cause instanceof ReadTimeoutException
                || cause instanceof PrematureChannelClosureException)) {
            log.accept("Closed a connection to the " + title + " after an error: " + cause);
        }
        var unused = channel.close();
    }

    /** Stops the event loop, and waits for that. If connections are open, it first runs a little longer to let the last responses out. */
    @Override
    public void close() {
        loops.shutdownGracefully(connections.get() == 0 ? 0 : 100, 1_000, TimeUnit.MILLISECONDS)
                .awaitUninterruptibly();
    }
}
