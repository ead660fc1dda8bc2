package io.serviceregistry.node.rpc;

import io.grpc.Attributes;
import io.grpc.netty.GrpcHttp2ConnectionHandler;
import io.grpc.netty.InternalProtocolNegotiationEvent;
import io.grpc.netty.InternalProtocolNegotiator.ProtocolNegotiator;
import io.grpc.netty.ProtocolNegotiationEvent;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AsciiString;
import io.serviceregistry.node.connection.Seat;
import io.serviceregistry.node.door.Entrance;
import io.serviceregistry.node.door.PacedReading;
import io.serviceregistry.node.door.UnfinishedRequests;
import io.serviceregistry.node.door.UntakenBytes;
import java.util.function.Predicate;

/**
 * Installs {@link UntakenBytes}, {@link PacedReading} and {@link UnfinishedRequests} on each gRPC client connection, and exposes connection
 * state as call attributes. It is a protocol negotiator because gRPC offers no other access to the Netty pipeline, and it delegates the
 * actual negotiation.
 */
final class ClientConnections implements ProtocolNegotiator {
    /** Call attribute for the handler that closes the connection if the client stops reading. */
    static final Attributes.Key<UntakenBytes> UNTAKEN = Attributes.Key.create("untaken");

    static final Attributes.Key<Seat> SEAT = Attributes.Key.create("seat");

    private final ProtocolNegotiator next;
    private final Predicate<CharSequence> endless;

    ClientConnections(ProtocolNegotiator next, Predicate<CharSequence> endless) {
        this.next = next;
        this.endless = endless;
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
                if (event instanceof ProtocolNegotiationEvent begun) {
                    UntakenBytes untaken = new UntakenBytes();
                    ctx.pipeline().addFirst(new PacedReading()).addFirst(untaken);
                    UnfinishedRequests.limit(ctx.channel(), http2, endless);
                    ctx.pipeline().replace(this, null, next.newHandler(http2));
                    ctx.fireUserEventTriggered(with(untaken, Entrance.seatOf(ctx.channel()), begun));
                } else {
                    ctx.fireUserEventTriggered(event);
                }
            }
        };
    }

    private static ProtocolNegotiationEvent with(UntakenBytes untaken, Seat seat, ProtocolNegotiationEvent begun) {
        Attributes known = InternalProtocolNegotiationEvent.getAttributes(begun);
        return InternalProtocolNegotiationEvent.withAttributes(
                begun, known.toBuilder().set(UNTAKEN, untaken).set(SEAT, seat).build());
    }

    @Override
    public void close() {
        next.close();
    }
}
