package io.serviceregistry.node.protocol.http;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.CombinedChannelDuplexHandler;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.serviceregistry.node.net.http.BareLineFeedHandler;
import io.serviceregistry.node.net.http.Http1ConnectionHandler;
import io.serviceregistry.node.net.http.Http1RequestLimiter;
import io.serviceregistry.node.net.http.Http2ResetLimiter;
import io.serviceregistry.node.net.listener.Http2RequestLimiter;
import io.serviceregistry.node.net.listener.Http2SlotListener;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Rewrites HTTP requests before Armeria parses them.
 *
 * <ul>
 *   <li>Paths are {@linkplain RawRequestPath#escape escaped}, so that a name may be or contain {@code ..}.
 *   <li>An absolute target, as sent to a proxy, is split into the path and the {@code Host} header (RFC 9112, 3.2.2).
 *   <li>The {@code Upgrade} header is removed, so the response stays HTTP/1.1. Servers may ignore it, and RFC 9113 deprecates it.
 *       {@code java.net.http} requests the upgrade by default, and then misparses the first frames of a long response in a few percent of
 *       calls. HTTP/2 with prior knowledge still works.
 * </ul>
 *
 * <p>Armeria builds the pipeline once it has the four bytes that distinguish HTTP/1 from HTTP/2. This handler forwards only those bytes
 * first, and then installs the rewriter and the limits of the detected protocol behind its decoder.
 */
final class RequestRewriteHandler extends ChannelInboundHandlerAdapter {
    private static final int DETECTION_BYTES = 4;
    private static final Pattern SCHEME_AND_AUTHORITY =
            Pattern.compile("(?i)https?://([\\w.:\\[\\]-]+)(?:/|(?=\\?)|$)");

    private int forwardedBytes;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        int count = Math.min(DETECTION_BYTES - forwardedBytes, bytes.readableBytes());
        forwardedBytes += count;
        ctx.fireChannelRead(bytes.readRetainedSlice(count));
        if (forwardedBytes == DETECTION_BYTES) {
            installHandlers(ctx.pipeline());
        }
        if (bytes.isReadable()) {
            ctx.fireChannelRead(bytes);
        } else {
            bytes.release();
        }
    }

    private void installHandlers(ChannelPipeline pipeline) {
        ChannelHandlerContext http1 = pipeline.context(CombinedChannelDuplexHandler.class);
        if (http1 != null) {
            pipeline.addAfter(http1.name(), null, new Http1Rewriter());
            Http1RequestLimiter.install(http1);
            Http1ConnectionHandler.install(http1);
            pipeline.addBefore(http1.name(), null, new BareLineFeedHandler());
        }
        Http2ConnectionHandler http2 = pipeline.get(Http2ConnectionHandler.class);
        if (http2 != null) {
            Http2ConnectionDecoder decoder = http2.decoder();
            decoder.frameListener(new Http2Rewriter(decoder.frameListener()));
            Http2SlotListener.install(http2);
            Http2RequestLimiter.install(pipeline.channel(), http2, path -> false);
            http2.connection().addListener(new Http2ResetLimiter(pipeline.context(http2), http2));
        }
        pipeline.remove(this);
    }

    private static final class Http1Rewriter extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (message instanceof HttpRequest request) {
                request.headers().remove(HttpHeaderNames.UPGRADE);
                request.setUri(RawRequestPath.escape(takeAuthority(request)));
            }
            ctx.fireChannelRead(message);
        }

        /** Returns the path and query of the target. Moves its authority, if it has one, to the {@code Host} header. */
        private static String takeAuthority(HttpRequest request) {
            Matcher absolute = SCHEME_AND_AUTHORITY.matcher(request.uri());
            if (!absolute.lookingAt()) {
                return request.uri();
            }
            request.headers().set(HttpHeaderNames.HOST, absolute.group(1));
            return '/' + request.uri().substring(absolute.end());
        }
    }

    private static final class Http2Rewriter extends Http2FrameListenerDecorator {
        Http2Rewriter(Http2FrameListener delegate) {
            super(delegate);
        }

        @Override
        public void onHeadersRead(ChannelHandlerContext ctx, int stream, Http2Headers headers, int padding, boolean end)
                throws Http2Exception {
            super.onHeadersRead(ctx, stream, escapePath(headers), padding, end);
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext ctx,
                int stream,
                Http2Headers headers,
                int dependsOn,
                short weight,
                boolean exclusive,
                int padding,
                boolean end)
                throws Http2Exception {
            super.onHeadersRead(ctx, stream, escapePath(headers), dependsOn, weight, exclusive, padding, end);
        }

        private static Http2Headers escapePath(Http2Headers headers) {
            CharSequence path = headers.path(); // null for trailers
            return path == null ? headers : headers.path(RawRequestPath.escape(path.toString()));
        }
    }
}
