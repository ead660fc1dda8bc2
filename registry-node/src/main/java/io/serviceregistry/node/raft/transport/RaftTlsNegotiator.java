package io.serviceregistry.node.raft.transport;

import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.net.tls.TlsHandshakeMonitor;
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
 * Makes the Raft port accept TLS, plaintext or both, according to {@code tls.mode}. Duplicates {@code net.listener.GrpcTlsNegotiator} and
 * {@code net.listener.TlsDetectionHandler}, because Ratis shades its own gRPC.
 */
public final class RaftTlsNegotiator implements ProtocolNegotiator {
    private final ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();
    private final ProtocolNegotiator secure;
    private final boolean tlsEnabled;
    private final TlsHandshakeMonitor handshakes;

    private RaftTlsNegotiator(NodeTls tls) {
        this.handshakes = tls.handshakes();
        this.tlsEnabled = tls.mode().acceptsTls();
        this.secure = tlsEnabled ? InternalProtocolNegotiators.serverTls(RaftSslContext.forServerSide(tls)) : plain;
    }

    /**
     * Configures TLS and sender verification on the server. Must be called after all other interceptors were added: the last one added runs
     * first, and no other may see a forged message.
     */
    public static NettyServerBuilder secure(NettyServerBuilder server, NodeTls tls) {
        server.protocolNegotiator(new RaftTlsNegotiator(tls));
        if (!tls.mode().acceptsTls()) {
            return server;
        }
        return server.maxConnectionAge(tls.connectionAge().toNanos(), TimeUnit.NANOSECONDS)
                .maxConnectionAgeGrace(tls.connectionGrace().toNanos(), TimeUnit.NANOSECONDS)
                .intercept(new RaftSenderGuard(tls));
    }

    @Override
    public AsciiString scheme() {
        return secure.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        RaftHttp2SlotListener.install(http2);
        return tlsEnabled ? new TlsDetector(http2) : plain.newHandler(http2);
    }

    @Override
    public void close() {
        secure.close();
        plain.close();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // addListener returns the future that it is called on
    private final class TlsDetector extends ChannelInboundHandlerAdapter {
        private final GrpcHttp2ConnectionHandler http2;
        private @Nullable Object negotiationEvent;

        TlsDetector(GrpcHttp2ConnectionHandler http2) {
            this.http2 = http2;
        }

        /** Defers gRPC's negotiation event until the first byte shows whether the client uses TLS. */
        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof ProtocolNegotiationEvent) {
                negotiationEvent = event;
            } else {
                ctx.fireUserEventTriggered(event);
            }
        }

        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            ByteBuf bytes = (ByteBuf) message;
            boolean encrypted = bytes.getByte(bytes.readerIndex()) == TlsHandshakeMonitor.TLS_HANDSHAKE_BYTE;
            String connection = "from " + ctx.channel().remoteAddress() + " to "
                    + ctx.channel().localAddress();
            if (!encrypted && !handshakes.admitPlaintext(connection)) {
                bytes.release();
                var unused = ctx.close();
                return;
            }
            ctx.pipeline().addAfter(ctx.name(), null, (encrypted ? secure : plain).newHandler(http2));
            ctx.fireUserEventTriggered(Objects.requireNonNull(negotiationEvent));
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
