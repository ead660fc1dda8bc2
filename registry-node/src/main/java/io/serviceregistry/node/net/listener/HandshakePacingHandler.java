package io.serviceregistry.node.net.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the first bytes of a client connection until its {@link io.serviceregistry.node.net.limits.HandshakePacer} starts the
 * handshake, and then removes itself. Must be the first handler.
 *
 * <p>A socket that sends nothing is never queued. The handler keeps reading, so that a connection whose
 * client has given up leaves the queue.
 */
public final class HandshakePacingHandler extends ChannelInboundHandlerAdapter {

    /** The number of buffered bytes at which reading stops. Exceeds a ClientHello, and an HTTP/2 preface with a few calls. */
    static final int MAX_BUFFERED_BYTES = 4 << 10;

    /** On the heap, because a read buffer takes kilobytes even if it contains one byte. */
    private final ByteBuf received = Unpooled.buffer(0);

    private @Nullable Runnable cancel;
    private boolean paused;
    private final ChannelHandler[] deferred;

    /** Creates a handler that appends the given ones to the pipeline when the handshake starts. */
    public HandshakePacingHandler(ChannelHandler... deferred) {
        this.deferred = deferred;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        received.writeBytes(bytes);
        bytes.release();
        if (received.readableBytes() >= MAX_BUFFERED_BYTES) {
            paused = true;
            ctx.channel().config().setAutoRead(false);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext ctx) {
        if (cancel == null && received.isReadable()) {
            cancel = ConnectionAcceptor.slotOf(ctx.channel()).queueHandshake(ctx.executor(), () -> start(ctx));
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext ctx) {
        if (cancel != null) {
            cancel.run();
        }
        ctx.fireChannelInactive();
    }

    /** A waiting client may reset its connection. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof IOException) {
            var unused = ctx.close();
        } else {
            ctx.fireExceptionCaught(cause);
        }
    }

    private void start(ChannelHandlerContext ctx) {
        if (paused) {
            ctx.channel().config().setAutoRead(true);
        }
        ctx.pipeline().remove(this).addLast(deferred).fireChannelRead(received).fireChannelReadComplete();
    }
}
