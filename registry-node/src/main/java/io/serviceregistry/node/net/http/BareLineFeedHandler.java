package io.serviceregistry.node.net.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

/**
 * Accepts a request whose lines end in a bare line feed, as written by {@code echo} or typed into {@code nc} (RFC 9112, 2.2). Installed
 * before the decoder, for which it adds the carriage returns.
 *
 * <p>It handles only the first request of a connection, and only if the request line itself ends that way, which no proxy sends. Netty's
 * lenient mode would also split a header that a proxy has forwarded as one, and so let a caller forge {@code X-Forwarded-For}.
 */
public final class BareLineFeedHandler extends ChannelInboundHandlerAdapter {
    private boolean inHeaders;
    private boolean lineIsEmpty;
    private byte previous;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        boolean done = false;
        for (int at = bytes.readerIndex(); at < bytes.writerIndex() && !done; at++) {
            byte next = bytes.getByte(at);
            if (next == '\n') {
                boolean bare = previous != '\r';
                if (bare) {
                    ctx.fireChannelRead(bytes.readRetainedSlice(at - bytes.readerIndex()));
                    ctx.fireChannelRead(ctx.alloc().buffer(1).writeByte('\r'));
                }
                done = inHeaders ? lineIsEmpty : !bare;
                inHeaders = true;
            }
            lineIsEmpty = next == '\n' || (lineIsEmpty && next == '\r');
            previous = next;
        }
        if (done) {
            ctx.pipeline().remove(this);
        }
        ctx.fireChannelRead(bytes);
    }
}
