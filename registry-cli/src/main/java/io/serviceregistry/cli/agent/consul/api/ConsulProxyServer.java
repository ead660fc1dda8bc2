package io.serviceregistry.cli.agent.consul.api;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.serviceregistry.cli.agent.api.AgentListenAddresses;
import io.serviceregistry.cli.agent.consul.ConsulAgent;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import java.io.IOException;
import java.util.function.Consumer;

/** The listener of the agent's Consul API. Limits the number of connections and the memory of their requests. */
public final class ConsulProxyServer {
    static final int MAX_CONNECTIONS = 1_024;
    /** Maximum size of all request bodies that are in memory together. */
    static final int MAX_BUFFERED_BYTES = 16 << 20;

    /** Maximum number of requests that wait for the agent's own threads. They keep waiting if their caller disconnects. */
    static final int MAX_PENDING = 256;

    /** A key may be long, and a filter too. The node has the same limits. */
    private static final int MAX_REQUEST_LINE = 32 << 10;

    private static final int MAX_HEADER_BYTES = 32 << 10;

    final ConsulProxyRoutes routes;
    final LateReads lateReads;
    final Consumer<String> log;
    private final ConsulProxyReads reads;
    private final EventLoop loop;
    private final AgentListenAddresses addresses;

    // Confined to the event loop.
    int connections;
    int bufferedBytes;
    int pending;

    /** Creates the server. {@code onLeave} runs after the node has left at the request of a caller. */
    public ConsulProxyServer(
            EventLoop loop,
            AgentListenAddresses addresses,
            ConsulAgent agent,
            ConsulUpstream upstream,
            Runnable onLeave,
            Consumer<String> log) {
        this.loop = loop;
        this.addresses = addresses;
        this.reads = new ConsulProxyReads(agent, upstream);
        this.routes = new ConsulProxyRoutes(addresses, agent, upstream, reads, onLeave);
        this.lateReads = new LateReads(agent::mayReachRegistry);
        this.log = log;
    }

    /** Binds to the given port, or to a free port if it is 0, and returns the URLs for the log. */
    public String listen(int port) {
        ServerBootstrap server = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(
                                        new HttpServerCodec(new HttpDecoderConfig()
                                                .setMaxInitialLineLength(MAX_REQUEST_LINE)
                                                .setMaxHeaderSize(MAX_HEADER_BYTES)
                                                // Consul accepts bare line feeds. Forwarded requests are re-encoded.
                                                .setStrictLineParsing(false)),
                                        new HttpServerExpectContinueHandler(),
                                        new ConsulProxyConnection(ConsulProxyServer.this, channel));
                    }
                });
        try {
            String urls = addresses.bind(server, port);
            reads.keepSelfCached(loop);
            return urls;
        } catch (IOException e) {
            throw new CliException(
                    CliExitCode.FAILED,
                    "PORT_BUSY",
                    "port " + port + " of the Consul API: " + e.getMessage()
                            + "; stop the Consul agent, or change --consul-port or --consul-bind");
        }
    }
}
