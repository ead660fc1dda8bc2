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
 * Closes one connection once nobody takes its bytes any more; to be the first handler of its pipeline.
 *
 * <p>Whatever ends, ends behind the bytes before it: the reset of a call, and the connection itself, to which HTTP/2 says goodbye. A reader
 * who has frozen takes none of them, and TCP asks him for ever. He would keep his answers and his connection for as long as he is there.
 *
 * <p>Whether bytes are taken is told by an empty write, which is done when all before it is. {@link #reset} and {@link #behind} are
 * thread-safe.
 */
public final class UntakenBytes extends ChannelInboundHandlerAdapter {
    /** As long as a watch may take nothing. */
    static final Duration PATIENCE = Duration.ofMinutes(1);

    /**
     * For a reset to leave, before which there are some 64 KiB, and what the system wants to be rid of before it takes more: a third of its
     * buffer of 4 MB at most.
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
     * A call was reset, and what is kept for it is needed: there is little time for that to leave.
     *
     * @return done when it has, or the connection is closed
     */
    public ChannelFuture reset() {
        return taken(Objects.requireNonNull(network, "a connection"), TO_RESET);
    }

    /** Done when all that is written by now has left, or the connection is closed. Unlike {@link #reset}, it hurries nobody. */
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
