package io.serviceregistry.node.net.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2Stream;
import io.serviceregistry.node.net.limits.PortLimits;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import java.util.concurrent.TimeUnit;

/**
 * Closes an HTTP/2 connection that makes the server reset too many streams, for example with zero window updates (CVE-2025-8671). gRPC
 * counts such resets, but Armeria builds its own encoder and counts only the resets that it receives.
 */
public final class Http2ResetLimiter extends Http2ConnectionAdapter {
    private final ChannelHandlerContext ctx;
    private final Http2ConnectionHandler http2;
    private int inWindow;

    public Http2ResetLimiter(ChannelHandlerContext ctx, Http2ConnectionHandler http2) {
        this.ctx = ctx;
        this.http2 = http2;
    }

    @Override
    public void onStreamClosed(Http2Stream stream) {
        if (!stream.isResetSent()) {
            return;
        }
        if (inWindow == 0) {
            var unused = ctx.executor().schedule(() -> inWindow = 0, PortLimits.RESET_WINDOW_SECONDS, TimeUnit.SECONDS);
        }
        if (inWindow++ == ConnectionAcceptor.slotOf(ctx.channel()).limits().resets()) {
            ctx.executor()
                    .execute(() -> http2.onError(
                            ctx, false, new Http2Exception(Http2Error.ENHANCE_YOUR_CALM, "too_many_rststreams")));
        }
    }
}
