package io.serviceregistry.cli.agent.consul.upstream;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/** Opens HTTP/1.1 connections to the nodes, and keeps a few idle ones for reuse. Confined to the event loop. */
final class UpstreamConnections {
    private static final int CONNECT_TIMEOUT_MILLIS = 2_000;
    private static final int MAX_IDLE = 32;
    /** Well below the nodes' idle timeout, so that a write is not sent on a connection that the node is closing. */
    private static final long IDLE_SECONDS = 60;

    private record Idle(UpstreamNode node, boolean ofAgent, Channel channel, Future<?> expiry) {}

    private final EventLoop loop;
    private final AgentIdentity identity;
    private final Deque<Idle> idle = new ArrayDeque<>();

    UpstreamConnections(EventLoop loop, AgentIdentity identity) {
        this.loop = loop;
        this.identity = identity;
    }

    /** Returns a connection that has finished its handshake. Only a connection {@code ofAgent} presents the client certificate. */
    Future<Channel> acquire(UpstreamNode node, boolean ofAgent) {
        idle.removeIf(each -> !each.channel().isActive());
        for (Idle each : idle) {
            if (each.node().equals(node) && each.ofAgent() == ofAgent) {
                idle.remove(each);
                each.expiry().cancel(false);
                return loop.newSucceededFuture(each.channel());
            }
        }
        return connect(node, identity.findTls(ofAgent));
    }

    void release(UpstreamNode node, boolean ofAgent, Channel channel) {
        Runnable close = channel::close;
        idle.addFirst(new Idle(node, ofAgent, channel, loop.schedule(close, IDLE_SECONDS, TimeUnit.SECONDS)));
        if (idle.size() > MAX_IDLE) {
            var unused = idle.removeLast().channel().close();
        }
    }

    /** Closes the idle connections to a node that failed. Its host may be gone without having closed them. */
    void closeIdle(UpstreamNode node) {
        idle.stream()
                .filter(each -> each.node().equals(node))
                .map(Idle::channel)
                .forEach(Channel::close);
    }

    private Future<Channel> connect(UpstreamNode node, Optional<SSLContext> tls) {
        Optional<SslHandler> handshake = tls.map(context -> {
            SSLEngine engine =
                    context.createSSLEngine(node.host(), node.address().getPort());
            engine.setUseClientMode(true);
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            engine.setSSLParameters(parameters);
            return new SslHandler(engine);
        });
        Promise<Channel> ready = loop.newPromise();
        ChannelFuture connecting = new Bootstrap()
                .group(loop)
                .channel(NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
                .handler(new ChannelInitializer<Channel>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        handshake.ifPresent(channel.pipeline()::addLast);
                        // The last argument makes a truncated response an error.
                        channel.pipeline()
                                .addLast(new HttpClientCodec(new HttpDecoderConfig(), false, true), new IdleHandler());
                    }
                })
                .connect(node.address());
        connecting.addListener(connected -> {
            Future<?> last = connected.isSuccess() && handshake.isPresent()
                    ? handshake.get().handshakeFuture()
                    : connecting;
            last.addListener(done -> {
                if (!done.isSuccess()) {
                    ready.tryFailure(done.cause());
                } else if (!ready.trySuccess(connecting.channel())) { // the caller has cancelled
                    var unused = connecting.channel().close();
                }
            });
        });
        return ready;
    }

    /** The last handler of a connection. Closes it if anything arrives that no request consumes. */
    private static final class IdleHandler extends SimpleChannelInboundHandler<Object> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, Object message) {
            var unused = context.close();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            var unused = context.close();
        }
    }
}
