package io.serviceregistry.node.net.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import org.jspecify.annotations.Nullable;

/**
 * Stops reading from a client that keeps sending but does not read. Must precede the TLS handler in the pipeline. Every ping, SETTINGS
 * frame or malformed frame gets a reply, and Armeria buffers those replies without limit. So does TLS on both client ports, for replies to
 * key update requests (RFC 8446, 4.6.3). An empty write detects whether the client reads, because it completes only after all earlier
 * writes.
 *
 * <p>This handler closes nothing, and is not affected by how long the node takes to respond. {@link StalledReaderWatchdog} closes the connection if
 * the client never reads again.
 */
public final class ReadBackpressureHandler extends ChannelDuplexHandler {
    private static final int CHECK_INTERVAL_BYTES = 32 << 10;

    private @Nullable ChannelFuture flushed;
    private long bytesSinceFlush;
    private boolean paused;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        bytesSinceFlush += ((ByteBuf) message).readableBytes();
        ctx.fireChannelRead(message);
        if (bytesSinceFlush < CHECK_INTERVAL_BYTES) {
            return;
        }
        if (flushed == null || flushed.isDone()) {
            bytesSinceFlush = 0;
            flushed = ctx.writeAndFlush(Unpooled.EMPTY_BUFFER);
        } else if (!paused) {
            pauseUntil(flushed, ctx);
        }
    }

    /**
     * Suppresses read requests while reading is paused. Disabling {@code autoRead} is not enough, because the TLS and HTTP/2 handlers then
     * request reads themselves.
     */
    @Override
    public void read(ChannelHandlerContext ctx) {
        if (!paused) {
            ctx.read();
        }
    }

    private void pauseUntil(ChannelFuture flushed, ChannelHandlerContext ctx) {
        ChannelConfig config = ctx.channel().config();
        boolean wasOn = config.isAutoRead(); // if off, Armeria disabled it and will enable it again
        paused = true;
        config.setAutoRead(false);
        flushed.addListener(done -> {
            paused = false;
            if (wasOn) {
                config.setAutoRead(true);
            }
            ctx.read(); // replaces any read that was suppressed during the pause
        });
    }
}
