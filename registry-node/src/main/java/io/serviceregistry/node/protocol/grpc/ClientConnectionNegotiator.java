package io.serviceregistry.node.protocol.grpc;

import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AsciiString;
import io.serviceregistry.node.net.limits.ConnectionSlot;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import io.serviceregistry.node.net.listener.Http2RequestLimiter;
import io.serviceregistry.node.net.listener.ReadBackpressureHandler;
import io.serviceregistry.node.net.listener.StalledReaderWatchdog;
import java.util.function.Predicate;

/**
 * Installs {@link StalledReaderWatchdog}, {@link ReadBackpressureHandler} and {@link Http2RequestLimiter} on each gRPC client connection, and exposes connection
 * state as call attributes. It is a protocol negotiator because gRPC offers no other access to the Netty pipeline, and it delegates the
 * actual negotiation.
 */
final class ClientConnectionNegotiator implements ProtocolNegotiator {
    /** Call attribute for the handler that closes the connection if the client stops reading. */
    static final Attributes.Key<StalledReaderWatchdog> READ_WATCHDOG = Attributes.Key.create("untaken");

    static final Attributes.Key<ConnectionSlot> SLOT = Attributes.Key.create("seat");

    static final Attributes.Key<Channel> CONNECTION = Attributes.Key.create("connection");

    private final ProtocolNegotiator next;
    private final Predicate<CharSequence> isStreamingPath;

    ClientConnectionNegotiator(ProtocolNegotiator next, Predicate<CharSequence> isStreamingPath) {
        this.next = next;
        this.isStreamingPath = isStreamingPath;
    }

    @Override
    public AsciiString scheme() {
        return next.scheme();
    }

    @Override
    public ChannelHandler newHandler(GrpcHttp2ConnectionHandler http2) {
        return new ChannelInboundHandlerAdapter() {
            @Override
            public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
                if (event instanceof ProtocolNegotiationEvent negotiation) {
                    StalledReaderWatchdog watchdog = new StalledReaderWatchdog();
                    ctx.pipeline().addFirst(new ReadBackpressureHandler()).addFirst(watchdog);
                    Http2RequestLimiter.install(ctx.channel(), http2, isStreamingPath);
                    ctx.pipeline().replace(this, null, next.newHandler(http2));
                    ctx.fireUserEventTriggered(with(watchdog, ctx.channel(), negotiation));
                } else {
                    ctx.fireUserEventTriggered(event);
                }
            }
        };
    }

    private static ProtocolNegotiationEvent with(
            StalledReaderWatchdog watchdog, Channel connection, ProtocolNegotiationEvent negotiation) {
        Attributes attributes = InternalProtocolNegotiationEvent.getAttributes(negotiation);
        return InternalProtocolNegotiationEvent.withAttributes(
                negotiation,
                attributes.toBuilder()
                        .set(READ_WATCHDOG, watchdog)
                        .set(SLOT, ConnectionAcceptor.slotOf(connection))
                        .set(CONNECTION, connection)
                        .build());
    }

    @Override
    public void close() {
        next.close();
    }
}
