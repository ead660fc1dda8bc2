package io.serviceregistry.node.door;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;
import io.serviceregistry.node.tls.Tls;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lets a gRPC server accept TLS, plaintext or both on one port, according to {@code tls.mode}. Uses gRPC's internal negotiator API, because
 * there is no public alternative; {@code TlsPortsClusterTest} detects changes to it.
 */
public final class GrpcTls implements ProtocolNegotiator {
    private final ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();
    private final ProtocolNegotiator secure;
    private final Tls tls;

    private GrpcTls(Tls tls, SslContext context) {
        this.tls = tls;
        this.secure = tls.mode().takesTls() ? InternalProtocolNegotiators.serverTls(context) : plain;
    }

    /** Returns a gRPC server builder for the listener. {@code around} may wrap the TLS negotiator to install its own handlers first. */
    public static NettyServerBuilder server(
            GrpcPort port, Listener listener, SslContext context, UnaryOperator<ProtocolNegotiator> around) {
        Tls tls = listener.tls();
        ProtocolNegotiator negotiator = around.apply(new GrpcTls(tls, context));
        NettyServerBuilder server = port.limit(NettyServerBuilder.forAddress(listener.address()), listener.room())
                .protocolNegotiator(negotiator);
        if (!tls.mode().takesTls()) {
            return server;
        }
        return server.maxConnectionAge(tls.connectionAge().toNanos(), TimeUnit.NANOSECONDS)
                .maxConnectionAgeGrace(tls.connectionGrace().toNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public AsciiString scheme() {
        return secure.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        Http2Seat.follow(http2);
        return tls.mode().takesTls() ? new Choice(http2) : plain.newHandler(http2);
    }

    @Override
    public void close() {
        secure.close();
        plain.close();
    }

    private final class Choice extends FirstByte {
        private final GrpcHttp2ConnectionHandler http2;
        private @Nullable Object begun;

        Choice(GrpcHttp2ConnectionHandler http2) {
            super(tls);
            this.http2 = http2;
        }

        /** Holds back gRPC's negotiation event, which fires before the first byte shows whether the connection uses TLS. */
        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof ProtocolNegotiationEvent) {
                begun = event;
            } else {
                ctx.fireUserEventTriggered(event);
            }
        }

        @Override
        protected void goOn(ChannelHandlerContext ctx, boolean encrypted) {
            ctx.pipeline().addAfter(ctx.name(), null, (encrypted ? secure : plain).newHandler(http2));
            ctx.fireUserEventTriggered(Objects.requireNonNull(begun));
        }
    }
}
