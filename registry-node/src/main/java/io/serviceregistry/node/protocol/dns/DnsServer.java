package io.serviceregistry.node.protocol.dns;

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
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.net.listener.ProtocolServer;
import io.serviceregistry.node.protocol.common.ProtocolContext;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The DNS server, on one port for UDP and TCP. It has a single dedicated thread, so a query flood uses at most one processor. */
public final class DnsServer implements ProtocolServer {
    /** Size of the UDP receive buffer, which holds queries during a GC pause. Linux caps it at net.core.rmem_max. */
    private static final int RECEIVE_BUFFER_BYTES = 4 << 20;

    private final ListenerSettings listener;
    private final ResponseMemoryPool budget;
    private final Function<EventLoopGroup, DnsMessageHandler> handlerFactory;
    private @Nullable EventLoopGroup thread;

    DnsServer(
            ListenerSettings listener,
            ResponseMemoryPool budget,
            Function<EventLoopGroup, DnsMessageHandler> handlers) {
        this.listener = listener;
        this.budget = budget;
        this.handlerFactory = handlers;
    }

    /** Creates the server of a running node. It does not listen yet. */
    public static DnsServer serving(ListenerSettings listener, NodeConfig config, ProtocolContext node) {
        DnsConfig dns = config.dns();
        ClusterMember self = config.self();
        DnsZone zone = new DnsZone(dns, self.http().orElse(self.grpc()).host(), node.random());
        DnsCatalogs catalogs = new DnsCatalogs(
                node.operations().discovery().catalog(),
                node.operations().federation(),
                node.cluster().configuredId());
        Random queryIds = new SecureRandom(); // the ids of queries to the recursors must be unpredictable
        return new DnsServer(listener, node.responses(), loop -> {
            var lookup = new DnsCatalogLookup(dns, zone, catalogs, node.cluster()::members, loop, node.background());
            UpstreamResolver upstream = dns.recursion().recursors().isEmpty()
                    ? UpstreamResolver.NONE
                    : new RecursorClient(dns.recursion().recursors(), loop, queryIds, RecursorClient.TIMEOUT);
            return new DnsQueryHandler(dns, zone, lookup, upstream, node.calls(), node.clock());
        });
    }

    /** Creates the server of a node that waits for its cluster. It responds with SERVFAIL. */
    public static DnsServer waiting(ListenerSettings listener, DnsConfig config, ResponseMemoryPool budget) {
        return new DnsServer(listener, budget, loop -> new NotReadyDnsHandler(config));
    }

    @Override
    @SuppressWarnings("deprecation") // a node embedded in Spring Boot 3 runs on Netty 4.1
    public void start() throws PortInUseException, IOException {
        EventLoopGroup loop = new NioEventLoopGroup(1, new DefaultThreadFactory("dns", true));
        thread = loop;
        DnsMessageHandler handler = handlerFactory.apply(loop);
        Bootstrap udp = new Bootstrap()
                .group(loop)
                .channel(NioDatagramChannel.class)
                .option(ChannelOption.SO_RCVBUF, RECEIVE_BUFFER_BYTES)
                .handler(new UdpDnsHandler(handler, listener));
        rebindOnClose(bind(udp), udp, loop);
        bind(new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .handler(new ConnectionAcceptor(listener.quota(), listener.proxyProtocolSources()))
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel connection) {
                        TcpDnsHandler.serve(connection, handler, budget);
                    }
                }));
    }

    /** Rebinds the UDP socket if it closes, as Netty does after a read runs out of memory. A failed bind is retried the same way. */
    private void rebindOnClose(Channel socket, Bootstrap udp, EventLoopGroup loop) {
        var unused = socket.closeFuture().addListener(closed -> {
            if (!loop.isShuttingDown()) {
                var unusedTask = loop.schedule(
                        () -> rebindOnClose(udp.bind(listener.address()).channel(), udp, loop), 1, TimeUnit.SECONDS);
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
