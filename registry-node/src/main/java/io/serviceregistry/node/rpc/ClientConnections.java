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
import io.serviceregistry.node.door.UntakenBytes;

/**
 * Has {@link UntakenBytes} watch over the connections of a server, and its calls know them: gRPC lets nobody else near a connection than who
 * negotiates its protocol. What is spoken is left to the next one.
 */
final class ClientConnections implements ProtocolNegotiator {
    /** Of the connection of a call, among its attributes. */
    static final Attributes.Key<UntakenBytes> UNTAKEN = Attributes.Key.create("untaken");

    private final ProtocolNegotiator next;

    ClientConnections(ProtocolNegotiator next) {
        this.next = next;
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
                    ctx.pipeline().addFirst(untaken);
                    ctx.pipeline().replace(this, null, next.newHandler(http2));
                    ctx.fireUserEventTriggered(with(untaken, begun));
                } else {
                    ctx.fireUserEventTriggered(event);
                }
            }
        };
    }

    private static ProtocolNegotiationEvent with(UntakenBytes untaken, ProtocolNegotiationEvent begun) {
        Attributes known = InternalProtocolNegotiationEvent.getAttributes(begun);
        return InternalProtocolNegotiationEvent.withAttributes(
                begun, known.toBuilder().set(UNTAKEN, untaken).build());
    }

    @Override
    public void close() {
        next.close();
    }
}
