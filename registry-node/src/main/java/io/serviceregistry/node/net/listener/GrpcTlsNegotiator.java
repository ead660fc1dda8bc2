package io.serviceregistry.node.net.listener;

import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.InternalProtocolNegotiators;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslContext;
import io.netty.util.AsciiString;
import io.serviceregistry.node.net.tls.NodeTls;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Lets a gRPC server accept TLS, plaintext or both on one port, according to {@code tls.mode}. Uses gRPC's internal negotiator API, because
 * there is no public alternative; {@code TlsPortsClusterTest} detects changes to it.
 */
public final class GrpcTlsNegotiator implements ProtocolNegotiator {
    private final ProtocolNegotiator plain = InternalProtocolNegotiators.serverPlaintext();
    private final ProtocolNegotiator secure;
    private final NodeTls tls;

    private GrpcTlsNegotiator(NodeTls tls, SslContext context) {
        this.tls = tls;

        this.secure = tls.mode().acceptsTls() ? InternalProtocolNegotiators.serverTls(context) : plain;
    }

    /** Returns a gRPC server builder for the listener. {@code wrapper} may wrap the TLS negotiator to install its own handlers first. */
    public static NettyServerBuilder server(
            GrpcTransport port,
            ListenerSettings listener,
            SslContext context,
            UnaryOperator<ProtocolNegotiator> wrapper) {
        NodeTls tls = listener.tls();
        ProtocolNegotiator negotiator = wrapper.apply(new GrpcTlsNegotiator(tls, context));
        NettyServerBuilder server = port.configure(NettyServerBuilder.forAddress(listener.address()), listener)
                .protocolNegotiator(negotiator);
        if (!tls.mode().acceptsTls()) {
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
        Http2SlotListener.install(http2);
        return tls.mode().acceptsTls() ? new DetectingHandler(http2) : plain.newHandler(http2);
    }

    @Override
    public void close() {
        secure.close();
        plain.close();
    }

    private final class DetectingHandler extends TlsDetectionHandler {
        private final GrpcHttp2ConnectionHandler http2;
        private @Nullable Object negotiationEvent;

        DetectingHandler(GrpcHttp2ConnectionHandler http2) {
            super(tls);
            this.http2 = http2;
        }

        /** Holds back gRPC's negotiation event, which fires before the first byte shows whether the connection uses TLS. */
        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (event instanceof ProtocolNegotiationEvent) {
                negotiationEvent = event;

            } else {
                ctx.fireUserEventTriggered(event);
            }
        }

        @Override
        protected void addProtocolHandlers(ChannelHandlerContext ctx, boolean encrypted) {
            ctx.pipeline().addAfter(ctx.name(), null, (encrypted ? secure : plain).newHandler(http2));
            ctx.fireUserEventTriggered(Objects.requireNonNull(negotiationEvent));
        }
    }
}
