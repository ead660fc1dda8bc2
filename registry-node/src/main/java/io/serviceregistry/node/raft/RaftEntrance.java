package io.serviceregistry.node.raft;

import io.serviceregistry.node.connection.ConnectionRoom;
import io.serviceregistry.node.connection.Seat;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.apache.ratis.thirdparty.io.netty.util.AttributeKey;

/**
 * Acquires a connection slot for each new Raft connection, or closes the connection if none is free. Duplicates {@code door.Entrance},
 * because Ratis shades its own Netty.
 */
final class RaftEntrance extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<Seat> SEAT = AttributeKey.valueOf(RaftEntrance.class, "SEAT");

    private final ConnectionRoom room;

    RaftEntrance(ConnectionRoom room) {
        this.room = room;
    }

    static Seat seatOf(Channel connection) {
        return Objects.requireNonNull(connection.attr(SEAT).get());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        Channel connection = (Channel) accepted;
        Optional<Seat> seat = connection.remoteAddress() instanceof InetSocketAddress from
                ? room.enter(from.getAddress())
                : Optional.empty();
        if (seat.isEmpty()) {
            connection.unsafe().closeForcibly(); // the channel has no event loop yet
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
            // The close action bypasses all handlers: TLS and HTTP/2 would wait for a graceful shutdown.
            seat.take(connection.eventLoop(), () -> connection.unsafe().close(connection.voidPromise()));
            var unused = connection.closeFuture().addListener(closed -> seat.leave());
        }
    }
}
