package io.serviceregistry.node.door;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.connection.ConnectionRoom;
import io.serviceregistry.node.connection.Seat;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;

/**
 * Assigns a connection slot to each accepted socket, or closes the socket if none is free. Must be the first handler of the server channel.
 * Runs on the accept thread, because sockets would otherwise pile up uncounted while the event loops are busy with handshakes.
 */
public final class Entrance extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<Seat> SEAT = AttributeKey.valueOf(Entrance.class, "SEAT");

    private final ConnectionRoom room;

    public Entrance(ConnectionRoom room) {
        this.room = room;
    }

    public static Seat seatOf(Channel connection) {
        return Objects.requireNonNull(connection.attr(SEAT).get());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        Channel connection = (Channel) accepted;
        Optional<Seat> seat = connection.remoteAddress() instanceof InetSocketAddress from
                ? room.enter(from.getAddress())
                : Optional.empty();
        if (seat.isEmpty()) {
            connection.unsafe().closeForcibly(); // not registered with an event loop yet
            return;
        }
        connection.attr(SEAT).set(seat.get());
        connection.pipeline().addFirst(new Seating());
        ctx.fireChannelRead(connection);
    }

    private static final class Seating extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel connection) {
            Seat seat = seatOf(connection);
            // Close without the pipeline: TLS and HTTP/2 would start a graceful shutdown and wait for it.
            seat.take(connection.eventLoop(), () -> connection.unsafe().close(connection.voidPromise()));
            var unused = connection.closeFuture().addListener(closed -> seat.leave());
        }
    }
}
