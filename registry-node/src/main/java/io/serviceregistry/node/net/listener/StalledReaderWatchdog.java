package io.serviceregistry.node.net.listener;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.util.concurrent.Future;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes a connection whose client has stopped reading. Must be the first handler of the pipeline.
 *
 * <p>A stream reset or GOAWAY is queued behind all earlier data, so it never reaches a frozen client, and TCP keeps probing that client
 * forever. Without this handler, the client would hold its responses and its connection indefinitely.
 *
 * <p>An empty write detects whether the client reads, because it completes only after all earlier writes. {@link #flushReset} and
 * {@link #flushPending} are thread-safe.
 */
public final class StalledReaderWatchdog extends ChannelInboundHandlerAdapter {
    /** Maximum time that pending writes may stay unread before the connection is closed. Equal to the stall timeout of a watch. */
    static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

    /**
     * Maximum time to flush a stream reset. About 64 KiB are queued before it, and the kernel accepts more data only after it has sent a
     * third of its socket buffer of up to 4 MB.
     */
    static final Duration RESET_TIMEOUT = Duration.ofSeconds(5);

    private volatile @Nullable ChannelHandlerContext network;

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        network = ctx;
        long everyNanos = STALL_TIMEOUT.toNanos();
        Future<?> checks = ctx.executor()
                .scheduleWithFixedDelay(() -> checkForStall(ctx), everyNanos, everyNanos, TimeUnit.NANOSECONDS);
        ctx.channel().closeFuture().addListener(closed -> checks.cancel(false));
    }

    private static void checkForStall(ChannelHandlerContext to) {
        ChannelOutboundBuffer waiting = to.channel().unsafe().outboundBuffer();
        if (waiting != null && !waiting.isEmpty()) {
            var unused = flushWithin(to, STALL_TIMEOUT);
        }
    }

    /**
     * Flushes the reset of a call whose memory is needed urgently, and closes the connection if that takes longer than {@link #RESET_TIMEOUT}.
     *
     * @return a future that completes when the reset is written or the connection is closed
     */
    public ChannelFuture flushReset() {
        return flushWithin(Objects.requireNonNull(network, "a connection"), RESET_TIMEOUT);
    }

    /** Returns a future that completes when all pending writes are flushed or the connection is closed. Sets no timeout. */
    public ChannelFuture flushPending() {
        return Objects.requireNonNull(network, "a connection").writeAndFlush(Unpooled.EMPTY_BUFFER);
    }

    private static ChannelFuture flushWithin(ChannelHandlerContext to, Duration timeout) {
        ChannelFuture taken = to.writeAndFlush(Unpooled.EMPTY_BUFFER);
        if (!taken.isDone()) {
            Future<?> closeTask = to.executor().schedule(() -> to.close(), timeout.toNanos(), TimeUnit.NANOSECONDS);
            taken.addListener(done -> closeTask.cancel(false));
        }
        return taken;
    }
}
