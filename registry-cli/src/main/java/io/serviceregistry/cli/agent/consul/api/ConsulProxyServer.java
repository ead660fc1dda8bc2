package io.serviceregistry.cli.agent.consul.api;

import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpServerExpectContinueHandler;
import io.serviceregistry.cli.agent.api.AgentListener;
import io.serviceregistry.cli.agent.consul.ConsulAgent;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.time.CliClock;
import java.io.IOException;

/** The HTTP server of the agent's Consul API. Limits the number and the memory of the requests of all connections. */
public final class ConsulProxyServer {
    /** Maximum size of all request bodies that are in memory together. */
    static final int MAX_BUFFERED_BYTES = 16 << 20;

    /** Maximum number of requests that wait for the agent's own threads. They keep waiting if their caller disconnects. */
    static final int MAX_PENDING = 256;

    /** A key may be long, and a filter too. The node has the same limits. */
    private static final int MAX_REQUEST_LINE = 32 << 10;

    private static final int MAX_HEADER_BYTES = 32 << 10;

    final ConsulProxyRoutes routes;
    final LateReads lateReads;
    final AgentListener listener;
    private final ConsulProxyReads reads;

    // Confined to the event loop.
    int bufferedBytes;
    int pending;

    /** Creates the server. {@code onLeave} runs after the node has left at the request of a caller. */
    public ConsulProxyServer(
            AgentListener listener, ConsulAgent agent, ConsulUpstream upstream, CliClock cacheClock, Runnable onLeave) {
        this.listener = listener;
        this.reads = new ConsulProxyReads(agent, upstream, cacheClock);
        this.routes = new ConsulProxyRoutes(listener.addresses(), agent, upstream, reads, onLeave);
        this.lateReads = new LateReads(agent::mayReachRegistry);
    }

    /** Binds to the given port, or to a free port if it is 0, and returns the URLs for the log. */
    public String listen(int port) {
        try {
            String urls = listener.listen(port, this::setUp);
            reads.keepSelfCached(listener.loop());
            return urls;
        } catch (IOException e) {
            throw new CliException(
                    CliExitCode.FAILED,
                    "PORT_BUSY",
                    "port " + port + " of the Consul API: " + e.getMessage()
                            + "; stop the Consul agent, or change --consul-port or --consul-bind");
        }
    }

    private void setUp(Channel channel) {
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        channel.pipeline()
                .addLast(
                        new HttpServerCodec(new HttpDecoderConfig()
                                .setMaxInitialLineLength(MAX_REQUEST_LINE)
                                .setMaxHeaderSize(MAX_HEADER_BYTES)
                                // Consul accepts bare line feeds. Forwarded requests are re-encoded.
                                .setStrictLineParsing(false)),
                        new HttpServerExpectContinueHandler(),
                        new ConsulProxyConnection(this, channel));
    }
}
