package io.serviceregistry.node.net.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.Future;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Closes an HTTP/1 connection in two steps after its last response (RFC 9112, 9.6). It shuts down the output at once, for clients that read
 * to the end of the stream, and then discards the input until the client closes too. Closing a socket with unread input would reset the
 * connection, and a client that is still uploading would never see its 413.
 *
 * <p>Must be closer to the socket than the TLS handler, which sends its own notification first. Confined to the event loop.
 */
final class LingeringCloseHandler extends ChannelDuplexHandler {
    /** The connection is closed if the client has sent nothing during one such interval. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(3);

    private long checksLeft;
    private boolean lastResponseSent;
    private boolean lingering;
    private boolean received;

    /** Creates a handler that discards input for about {@code maxTime} at most. */
    LingeringCloseHandler(Duration maxTime) {
        this.checksLeft = maxTime.dividedBy(CHECK_INTERVAL);
    }

    /** Makes the next close a lingering one. Any earlier close enforces a limit or ends an idle connection, and is immediate. */
    void onLastResponse() {
        lastResponseSent = true;
    }

    @Override
    public void close(ChannelHandlerContext ctx, ChannelPromise promise) {
        if (!lastResponseSent || !(ctx.channel() instanceof DuplexChannel socket) || socket.isInputShutdown()) {
            var unused = ctx.close(promise);
            return;
        }
        socket.closeFuture().addListener(closed -> promise.trySuccess());
        if (lingering) {
            return;
        }
        lingering = true;
        long nanos = CHECK_INTERVAL.toNanos();
        Future<?> checks = ctx.executor().scheduleWithFixedDelay(() -> check(ctx), nanos, nanos, TimeUnit.NANOSECONDS);
        socket.closeFuture().addListener(closed -> checks.cancel(false));
        // A shutdown fails the queued writes with an exception that Armeria logs as unexpected.
        ctx.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(flushed -> {
            var unused = socket.shutdownOutput();
        });
        socket.config().setAutoRead(true);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object bytes, ChannelPromise promise) {
        if (lingering) {
            ReferenceCountUtil.release(bytes);
            promise.tryFailure(new ClosedChannelException());
        } else {
            var unused = ctx.write(bytes, promise);
        }
    }

    private void check(ChannelHandlerContext ctx) {
        if (!received || --checksLeft <= 0) {
            var unused = ctx.close();
        }
        received = false;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
        if (lingering) {
            received = true;
            ReferenceCountUtil.release(bytes);
        } else {
            ctx.fireChannelRead(bytes);
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (!lingering) {
            ctx.fireUserEventTriggered(event);
        } else if (event instanceof ChannelInputShutdownEvent) {
            var unused = ctx.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (lingering) {
            var unused = ctx.close();
        } else {
            ctx.fireExceptionCaught(cause);
        }
    }
}
