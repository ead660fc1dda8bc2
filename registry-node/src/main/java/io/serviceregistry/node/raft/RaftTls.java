package io.serviceregistry.node.raft;

import io.serviceregistry.node.tls.Handshakes;
import io.serviceregistry.node.tls.Tls;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.netty.GrpcHttp2ConnectionHandler;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import org.apache.ratis.thirdparty.io.grpc.netty.InternalProtocolNegotiators;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.thirdparty.io.grpc.netty.ProtocolNegotiationEvent;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandler;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;
import org.apache.ratis.thirdparty.io.netty.util.AsciiString;
import org.jspecify.annotations.Nullable;

/**
 * Makes the Raft port accept TLS, plaintext or both, according to {@code tls.mode}. Duplicates {@code door.GrpcTls} and
 * {@code door.FirstByte}, because Ratis shades its own gRPC.
 */
final class RaftTls implements ProtocolNegotiator {
    private final ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();
    private final ProtocolNegotiator secure;
    private final boolean takesTls;
    private final Handshakes handshakes;

    private RaftTls(Tls tls) {
        this.handshakes = tls.handshakes();
        this.takesTls = tls.mode().takesTls();
        this.secure = takesTls ? InternalProtocolNegotiators.serverTls(RaftContext.forNodes(tls)) : plain;
    }

    /**
     * Configures TLS and sender verification on the server. Must be called after all other interceptors were added: the last one added runs
     * first, and no other may see a forged message.
     */
    static NettyServerBuilder secure(NettyServerBuilder server, Tls tls) {
        server.protocolNegotiator(new RaftTls(tls));
        if (!tls.mode().takesTls()) {
            return server;
        }
        return server.maxConnectionAge(tls.connectionAge().toNanos(), TimeUnit.NANOSECONDS)
                .maxConnectionAgeGrace(tls.connectionGrace().toNanos(), TimeUnit.NANOSECONDS)
                .intercept(new SenderGuard(tls));
    }

    @Override
    public AsciiString scheme() {
        return secure.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        RaftSeat.follow(http2);
        return takesTls ? new Choice(http2) : plain.newHandler(http2);
    }

    @Override
    public void close() {
        secure.close();
        plain.close();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // addListener returns the future that it is called on
    private final class Choice extends ChannelInboundHandlerAdapter {
        private final GrpcHttp2ConnectionHandler http2;
        private @Nullable Object begun;

        Choice(GrpcHttp2ConnectionHandler http2) {
            this.http2 = http2;
        }

        /** Defers gRPC's negotiation event until the first byte shows whether the client uses TLS. */
        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof ProtocolNegotiationEvent) {
                begun = event;
            } else {
                ctx.fireUserEventTriggered(event);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            boolean encrypted = bytes.getByte(bytes.readerIndex()) == Handshakes.FIRST_BYTE;
            String connection = "from " + ctx.channel().remoteAddress() + " to "
                    + ctx.channel().localAddress();
            if (!encrypted && !handshakes.admitPlaintext(connection)) {
                bytes.release();
                var unused = ctx.close();
                return;
            }
            ctx.pipeline().addAfter(ctx.name(), null, (encrypted ? secure : plain).newHandler(http2));
            ctx.fireUserEventTriggered(Objects.requireNonNull(begun));
            if (encrypted) {
                ctx.pipeline().get(SslHandler.class).handshakeFuture().addListener(handshake -> {
                    if (!handshake.isSuccess()) {
                        handshakes.failed(connection, handshake.cause());
                    }
                });
            }
            ctx.pipeline().remove(this);
            ctx.fireChannelRead(bytes);
        }
    }
}
