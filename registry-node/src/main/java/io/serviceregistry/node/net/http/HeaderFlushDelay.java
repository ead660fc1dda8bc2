package io.serviceregistry.node.net.http;

import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;

/**
 * Sends the headers of an HTTP/1 response together with the start of its body, which saves a system call and a packet. Armeria asks for the
 * body only when the headers have been written, so they count as written at once. A response of unknown length is not delayed, because its
 * body may come much later. Installed behind the codec, and confined to the event loop.
 */
final class HeaderFlushDelay extends ChannelOutboundHandlerAdapter {
    private boolean awaitsBody;

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        awaitsBody = message instanceof HttpResponse response
                && !(message instanceof LastHttpContent)
                && HttpUtil.isContentLengthSet(response)
                && keepsUp(ctx);
        if (awaitsBody) {
            ctx.write(message).addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
            promise.trySuccess();
        } else {
            var unused = ctx.write(message, promise);
        }
    }

    /** Returns false if earlier data waits for the client. The bodies of all its pipelined requests would otherwise pile up behind it. */
    private static boolean keepsUp(ChannelHandlerContext ctx) {
        ChannelOutboundBuffer waiting = ctx.channel().unsafe().outboundBuffer();
        return waiting != null && waiting.isEmpty();
    }

    @Override
    public void flush(ChannelHandlerContext ctx) {
        if (!awaitsBody) {
            ctx.flush();
        }
    }
}
