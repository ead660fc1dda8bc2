package io.serviceregistry.node.net.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.net.limits.ConnectionQuota;
import io.serviceregistry.node.net.limits.ConnectionSlot;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;

/**
 * Assigns a connection slot to each accepted socket, or closes the socket if none is free. Must be the first handler of the server channel.
 * Runs on the accept thread, because sockets would otherwise pile up uncounted while the event loops are busy with handshakes.
 */
public final class ConnectionAcceptor extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<ConnectionSlot> SLOT = AttributeKey.valueOf(ConnectionAcceptor.class, "SEAT");

    private final ConnectionQuota quota;

    public ConnectionAcceptor(ConnectionQuota quota) {
        this.quota = quota;
    }

    public static ConnectionSlot slotOf(Channel connection) {
        return Objects.requireNonNull(connection.attr(SLOT).get());
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        Channel connection = (Channel) accepted;
        Optional<ConnectionSlot> slot = connection.remoteAddress() instanceof InetSocketAddress from
                ? quota.acquire(from.getAddress())
                : Optional.empty();
        if (slot.isEmpty()) {
            connection.unsafe().closeForcibly(); // not registered with an event loop yet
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
            // Close without the pipeline: TLS and HTTP/2 would start a graceful shutdown and wait for it.
            slot.attach(connection.eventLoop(), () -> connection.unsafe().close(connection.voidPromise()));
            var unused = connection.closeFuture().addListener(closed -> slot.onClosed());
        }
    }
}
