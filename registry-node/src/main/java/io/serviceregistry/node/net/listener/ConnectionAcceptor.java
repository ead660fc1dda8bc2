package io.serviceregistry.node.net.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.config.value.ProxyProtocolSources;
import io.serviceregistry.node.net.limits.ConnectionQuota;
import io.serviceregistry.node.net.limits.ConnectionSlot;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Assigns a connection slot to each accepted socket, or closes the socket if none is free. Must be the first handler of the server channel.
 * Runs on the accept thread, because sockets would otherwise pile up uncounted while the event loops are busy with handshakes.
 */
public final class ConnectionAcceptor extends ChannelInboundHandlerAdapter {
    private static final AttributeKey<ConnectionSlot> SLOT = AttributeKey.valueOf(ConnectionAcceptor.class, "SEAT");

    private final ConnectionQuota quota;
    private final ProxyProtocolSources proxies;

    public ConnectionAcceptor(ConnectionQuota quota, ProxyProtocolSources proxies) {
        this.quota = quota;
        this.proxies = proxies;
    }

    public static ConnectionSlot slotOf(Channel connection) {
        return Objects.requireNonNull(connection.attr(SLOT).get());
    }

    /** Returns the {@linkplain ConnectionSlot#address address of the client}, or empty if no acceptor has seen the connection. */
    public static Optional<InetAddress> findClient(@Nullable Channel connection) {
        ConnectionSlot slot = connection == null ? null : connection.attr(SLOT).get();
        return slot == null ? Optional.empty() : Optional.of(slot.address());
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
        addFirstOnceRegistered(
                connection,
                proxies.contains(slot.get().address()) ? new ProxyHeaderDetector() : new ProxyHeaderGuard());
        connection.pipeline().addFirst(new SlotInitializer());
        ctx.fireChannelRead(connection);
    }

    /** Makes a handler the first one of an accepted socket, after the initializers of its server have added theirs. */
    private static void addFirstOnceRegistered(Channel connection, ChannelHandler handler) {
        connection.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRegistered(ChannelHandlerContext ctx) {
                ctx.pipeline().addFirst(handler);
                ctx.fireChannelRegistered();
                ctx.pipeline().remove(this);
            }
        });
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
