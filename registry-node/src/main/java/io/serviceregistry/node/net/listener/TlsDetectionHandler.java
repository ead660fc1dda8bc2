package io.serviceregistry.node.net.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.net.tls.TlsHandshakeMonitor;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSession;

/**
 * Detects TLS or plaintext from the first byte of a connection, so that one port can serve both. Closes a plaintext connection if
 * {@code tls.mode} does not allow it.
 */
public abstract class TlsDetectionHandler extends ChannelInboundHandlerAdapter {
    private final TlsHandshakeMonitor handshakes;
    private final Duration grace;
    private final boolean acceptsTls;

    protected TlsDetectionHandler(NodeTls tls) {
        this.handshakes = tls.handshakes();
        this.grace = tls.connectionGrace();
        this.acceptsTls = tls.mode().acceptsTls();
    }

    /**
     * Adds the handlers that process the connection from its first byte, after this handler. They must include an {@link SslHandler} if the
     * connection is encrypted.
     */
    protected abstract void addProtocolHandlers(ChannelHandlerContext ctx, boolean encrypted);

    /** Called on the event loop after a handshake in which the client has identified itself with a certificate. */
    protected void onClientCertificate(Channel channel, SSLSession session) {}

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        boolean encrypted = acceptsTls && bytes.getByte(bytes.readerIndex()) == TlsHandshakeMonitor.TLS_HANDSHAKE_BYTE;
        String connection = describe(ctx.channel());
        if (acceptsTls && !encrypted && !handshakes.admitPlaintext(connection)) {
            bytes.release();
            var unused = ctx.close();
            return;
        }
        addProtocolHandlers(ctx, encrypted);
        if (encrypted) {
            SslHandler tls = ctx.pipeline().get(SslHandler.class);
            tls.handshakeFuture().addListener(handshake -> {
                if (handshake.isSuccess()) {
                    SSLSession session = tls.engine().getSession();
                    handshakes.findLifetime(session).ifPresent(time -> {
                        closeAfter(ctx.channel(), time);
                        onClientCertificate(ctx.channel(), session);
                    });
                } else {
                    handshakes.failed(connection, handshake.cause());
                }
            });
        }
        ctx.pipeline().remove(this);
        ctx.fireChannelRead(bytes);
    }

    private static String describe(Channel connection) {
        String proxiedClient = ConnectionAcceptor.findClient(connection)
                .filter(client -> connection.remoteAddress() instanceof InetSocketAddress peer
                        && !client.equals(peer.getAddress()))
                .map(client -> client.getHostAddress() + " through ")
                .orElse("");
        return "from " + proxiedClient + connection.remoteAddress() + " to " + connection.localAddress();
    }

    /**
     * Closes the connection gracefully after the given time, so that HTTP/2 sends GOAWAY and lets calls finish, and forcibly after the
     * grace period. gRPC and Armeria would otherwise wait forever for a long-lived call, and gRPC no longer enforces the maximum connection
     * age once it has sent GOAWAY.
     */
    protected final void closeAfter(Channel channel, Duration time) {
        runAfter(channel, time, () -> {
            var unused = channel.close();
        });
        forceCloseAfter(channel, time.plus(grace));
    }

    /** Closes a gRPC connection of the given age gracefully. With TLS, its open calls still end at the maximum age plus the grace period. */
    public static void closeGracefully(Channel channel, Duration age, NodeTls tls) {
        if (tls.mode().acceptsTls()) {
            Duration left = tls.connectionAge().minus(age);
            forceCloseAfter(channel, tls.connectionGrace().plus(left.isNegative() ? Duration.ZERO : left));
        }
        var unused = channel.pipeline().close();
    }

    private static void forceCloseAfter(Channel channel, Duration time) {
        runAfter(channel, time, () -> channel.unsafe().close(channel.voidPromise()));
    }

    private static void runAfter(Channel channel, Duration time, Runnable close) {
        var end = channel.eventLoop().schedule(close, time.toMillis(), TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> end.cancel(false));
    }
}
