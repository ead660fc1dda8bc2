package io.serviceregistry.node.raft.transport;

import io.serviceregistry.node.net.limits.ConnectionQuota;
import io.serviceregistry.node.net.limits.ConnectionSlot;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import org.apache.ratis.thirdparty.io.netty.channel.Channel;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInboundHandlerAdapter;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelInitializer;
import org.apache.ratis.thirdparty.io.netty.util.AttributeKey;

/**
 * Acquires a connection slot for each new Raft connection, or closes the connection if none is free. Duplicates {@code net.listener.ConnectionAcceptor},
 * because Ratis shades its own Netty.
 */
final class RaftConnectionAcceptor extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<ConnectionSlot> SLOT = AttributeKey.valueOf(RaftConnectionAcceptor.class, "SEAT");

    private final ConnectionQuota limiter;

    RaftConnectionAcceptor(ConnectionQuota limiter) {
        this.limiter = limiter;
    }

    static ConnectionSlot slotOf(Channel connection) {
        return Objects.requireNonNull(connection.attr(SLOT).get());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        Channel connection = (Channel) accepted;
        Optional<ConnectionSlot> slot = connection.remoteAddress() instanceof InetSocketAddress from
                ? limiter.acquire(from.getAddress())
                : Optional.empty();
        if (slot.isEmpty()) {
            connection.unsafe().closeForcibly(); // the channel has no event loop yet
            return;
        }
        connection.attr(SLOT).set(slot.get());
        connection.pipeline().addFirst(new SlotInitializer());
        ctx.fireChannelRead(connection);
    }

    private static final class SlotInitializer extends ChannelInitializer<Channel> {
        @Override
        protected void initChannel(Channel connection) {
            ConnectionSlot slot = slotOf(connection);
            // The close action bypasses all handlers: TLS and HTTP/2 would wait for a graceful shutdown.
            slot.attach(connection.eventLoop(), () -> connection.unsafe().close(connection.voidPromise()));
            var unused = connection.closeFuture().addListener(closed -> slot.onClosed());
        }
    }
}
