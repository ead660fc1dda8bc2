package io.serviceregistry.client.internal.channel;

import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.ssl.SslHandler;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Creates the sockets of one gRPC channel, which gives access to two settings that gRPC does not expose. Thread-safe. */
public final class NodeSocketFactory implements ChannelFactory<Channel> {
    /** A busy node queues handshakes. With Netty's timeout of 10 s, a client would leave the queue and join it again at the end. */
    private static final long TLS_HANDSHAKE_SECONDS = 60;

    /** A channel has several sockets while it dials several addresses, or drains a connection. */
    private final Set<Channel> open = ConcurrentHashMap.newKeySet();

    /** Extends the timeout of a new socket's TLS handshake, and returns the socket. */
    public static <C extends Channel> C extendHandshakeTimeout(C socket) {
        socket.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                // Netty starts the timer after it has written the ClientHello.
                SslHandler tls = context.pipeline().get(SslHandler.class);
                if (tls != null) {
                    tls.setHandshakeTimeout(TLS_HANDSHAKE_SECONDS, TimeUnit.SECONDS);
                }
                if (tls != null || context.pipeline().get(Http2ConnectionHandler.class) != null) {
                    context.pipeline().remove(this);
                }
                var unused = context.write(message, promise);
            }
        });
        return socket;
    }

    @Override
    public Channel newChannel() {
        Channel socket = extendHandshakeTimeout(new NioSocketChannel());
        open.removeIf(former -> !former.isOpen());
        open.add(socket);
        return socket;
    }

    /** Returns the number of concurrent streams that the server allows, or {@link Integer#MAX_VALUE} if it has announced no limit yet. */
    int streamLimit() {
        return open.stream()
                .flatMap(socket -> Stream.ofNullable(socket.pipeline().get(Http2ConnectionHandler.class)))
                .mapToInt(http2 -> http2.connection().local().maxActiveStreams())
                .min()
                .orElse(Integer.MAX_VALUE);
    }
}
