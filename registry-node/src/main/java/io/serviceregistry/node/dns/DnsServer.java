package io.serviceregistry.node.dns;

import io.netty.bootstrap.AbstractBootstrap;
import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.serviceregistry.node.config.DnsConfig;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.door.CallObserver;
import io.serviceregistry.node.door.Door;
import io.serviceregistry.node.door.Entrance;
import io.serviceregistry.node.door.Listener;
import io.serviceregistry.node.door.PortInUseException;
import io.serviceregistry.node.service.Discovery;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The DNS server, on one port for UDP and TCP. It has a single dedicated thread, so a query flood uses at most one processor. */
public final class DnsServer implements Door {
    /** Size of the UDP receive buffer, which holds queries during a GC pause. Linux caps it at net.core.rmem_max. */
    private static final int RECEIVE_BYTES = 4 << 20;

    private final Listener listener;
    private final ResponseBudget budget;
    private final Function<EventLoopGroup, MessageHandler> responderOn;
    private @Nullable EventLoopGroup thread;

    /**
     * Creates a server that does not listen yet.
     *
     * @param ownHost the advertised host of this node
     * @param queryIds generates the ids of queries to the recursors; must be unpredictable
     * @param background runs work that grows with the catalog; may reject tasks
     */
    public DnsServer(
            Listener listener,
            ResponseBudget budget,
            DnsConfig config,
            String ownHost,
            Discovery discovery,
            CallObserver calls,
            Clock clock,
            Random random,
            Random queryIds,
            Executor background) {
        this.listener = listener;
        this.budget = budget;
        this.responderOn = own -> new Responder(
                config,
                new Zone(config, ownHost, random),
                new Lookup(config, discovery, own, background),
                config.recursion().recursors().isEmpty()
                        ? Upstream.NONE
                        : new Recursors(config.recursion().recursors(), own, queryIds, Recursors.TIMEOUT),
                calls,
                clock);
    }

    /** Creates the server of a node that waits for its cluster. It responds with SERVFAIL. */
    public DnsServer(Listener listener, ResponseBudget budget, DnsConfig config) {
        this.listener = listener;
        this.budget = budget;
        this.responderOn = own -> new NotReadyHandler(config);
    }

    @Override
    @SuppressWarnings("deprecation") // a node embedded in Spring Boot 3 runs on Netty 4.1
    public void start() throws PortInUseException, IOException {
        EventLoopGroup own = new NioEventLoopGroup(1, new DefaultThreadFactory("dns", true));
        thread = own;
        MessageHandler responder = responderOn.apply(own);
        Bootstrap udp = new Bootstrap()
                .group(own)
                .channel(NioDatagramChannel.class)
                .option(ChannelOption.SO_RCVBUF, RECEIVE_BYTES)
                .handler(new UdpQuestions(responder));
        keepOpen(bind(udp), udp, own);
        bind(new ServerBootstrap()
                .group(own)
                .channel(NioServerSocketChannel.class)
                .handler(new Entrance(listener.room()))
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel connection) {
                        TcpQuestions.serve(connection, responder, budget);
                    }
                }));
    }

    /** Rebinds the UDP socket if it closes, as Netty does after a read runs out of memory. A failed bind is retried the same way. */
    private void keepOpen(Channel socket, Bootstrap udp, EventLoopGroup own) {
        var unused = socket.closeFuture().addListener(closed -> {
            if (!own.isShuttingDown()) {
                var unusedTask = own.schedule(
                        () -> keepOpen(udp.bind(listener.address()).channel(), udp, own), 1, TimeUnit.SECONDS);
            }
        });
    }

    private Channel bind(AbstractBootstrap<?, ?> socket) throws PortInUseException, IOException {
        ChannelFuture bound = socket.bind(listener.address()).awaitUninterruptibly();
        listener.listen(() -> {
            if (!bound.isSuccess()) {
                throw new IOException(bound.cause());
            }
        });
        return bound.channel();
    }

    @Override
    public void close(Duration bound) throws InterruptedException {
        if (thread != null) {
            thread.shutdownGracefully(0, bound.toMillis(), TimeUnit.MILLISECONDS)
                    .await(bound.toMillis());
        }
    }
}
