package io.serviceregistry.node.door;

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
 * <p>An empty write detects whether the client reads, because it completes only after all earlier writes. {@link #reset} and
 * {@link #behind} are thread-safe.
 */
public final class UntakenBytes extends ChannelInboundHandlerAdapter {
    /** Maximum time that pending writes may stay unread before the connection is closed. Equal to the stall timeout of a watch. */
    static final Duration PATIENCE = Duration.ofMinutes(1);

    /**
     * Maximum time to flush a stream reset. About 64 KiB are queued before it, and the kernel accepts more data only after it has sent a
     * third of its socket buffer of up to 4 MB.
     */
    static final Duration TO_RESET = Duration.ofSeconds(5);

    private volatile @Nullable ChannelHandlerContext network;

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        network = ctx;
        long everyNanos = PATIENCE.toNanos();
        Future<?> looks =
                ctx.executor().scheduleWithFixedDelay(() -> look(ctx), everyNanos, everyNanos, TimeUnit.NANOSECONDS);
        ctx.channel().closeFuture().addListener(closed -> looks.cancel(false));
    }

    private static void look(ChannelHandlerContext to) {
        ChannelOutboundBuffer waiting = to.channel().unsafe().outboundBuffer();
        if (waiting != null && !waiting.isEmpty()) {
            var unused = taken(to, PATIENCE);
        }
    }

    /**
     * Flushes the reset of a call whose memory is needed urgently, and closes the connection if that takes longer than {@link #TO_RESET}.
     *
     * @return a future that completes when the reset is written or the connection is closed
     */
    public ChannelFuture reset() {
        return taken(Objects.requireNonNull(network, "a connection"), TO_RESET);
    }

    /**
     * Returns a future that completes when all pending writes are flushed or the connection is closed. Unlike {@link #reset}, it sets no
     * timeout.
     */
    public ChannelFuture behind() {
        return Objects.requireNonNull(network, "a connection").writeAndFlush(Unpooled.EMPTY_BUFFER);
    }

    private static ChannelFuture taken(ChannelHandlerContext to, Duration patience) {
        ChannelFuture taken = to.writeAndFlush(Unpooled.EMPTY_BUFFER);
        if (!taken.isDone()) {
            Future<?> late = to.executor().schedule(() -> to.close(), patience.toNanos(), TimeUnit.NANOSECONDS);
            taken.addListener(done -> late.cancel(false));
        }
        return taken;
    }
}
