package io.serviceregistry.cli.agent.consul.api;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.netty.util.NetUtil;
import io.serviceregistry.cli.agent.consul.ConsulAgent;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import java.net.InetSocketAddress;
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

    private static final int MAX_HEADER_BYTES = 16 << 10;

    final ConsulProxyRoutes routes;
    final Consumer<String> log;
    private final EventLoop loop;

    // Confined to the event loop.
    int connections;
    int bufferedBytes;
    int pending;

    /** Creates the server. {@code onLeave} runs after the node has left at the request of a caller. */
    public ConsulProxyServer(
            EventLoop loop, ConsulAgent agent, ConsulUpstream upstream, Runnable onLeave, Consumer<String> log) {
        this.loop = loop;
        this.routes = new ConsulProxyRoutes(agent, upstream, onLeave);
        this.log = log;
    }

    /** Binds to the given port on 127.0.0.1, or to a free port if it is 0, and returns the bound port. */
    public int listen(int port) {
        ChannelFuture bound = new ServerBootstrap()
                .group(loop)
                .channel(NioServerSocketChannel.class)
                .childHandler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline()
                                .addLast(
                                        new HttpServerCodec(new HttpDecoderConfig()
                                                .setMaxInitialLineLength(MAX_REQUEST_LINE)
                                                .setMaxHeaderSize(MAX_HEADER_BYTES)),
                                        new HttpServerExpectContinueHandler(),
                                        new ConsulProxyConnection(ConsulProxyServer.this, channel));
                    }
                })
                .bind(NetUtil.LOCALHOST4, port)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new CliException(
                    CliExitCode.FAILED,
                    "PORT_BUSY",
                    "port " + port + " of the Consul API: " + bound.cause().getMessage()
                            + "; stop the Consul agent, or pass --consul-port");
        }
        return ((InetSocketAddress) bound.channel().localAddress()).getPort();
    }
}
