package io.serviceregistry.node.http;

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
import io.serviceregistry.node.door.Http2Seat;
import io.serviceregistry.node.door.UnfinishedRequests;

/**
 * Rewrites HTTP requests before Armeria parses them.
 *
 * <ul>
 *   <li>Paths are {@linkplain RawPath#guarded escaped}, so that a name may be or contain {@code ..}.
 *   <li>The {@code Upgrade} header is removed, so the response stays HTTP/1.1. Servers may ignore it, and RFC 9113 deprecates it.
 *       {@code java.net.http} requests the upgrade by default, and then misparses the first frames of a long response in a few percent of
 *       calls. HTTP/2 with prior knowledge still works.
 * </ul>
 *
 * <p>Armeria builds the pipeline once it has the four bytes that distinguish HTTP/1 from HTTP/2. This handler forwards only those bytes
 * first, and then installs the rewriter and the limits of the detected protocol behind its decoder.
 */
final class RawRequests extends ChannelInboundHandlerAdapter {
    private static final int TELLING_BYTES = 4;

    private int told;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        int telling = Math.min(TELLING_BYTES - told, bytes.readableBytes());
        told += telling;
        ctx.fireChannelRead(bytes.readRetainedSlice(telling));
        if (told == TELLING_BYTES) {
            stepAside(ctx.pipeline());
        }
        if (bytes.isReadable()) {
            ctx.fireChannelRead(bytes);
        } else {
            bytes.release();
        }
    }

    private void stepAside(ChannelPipeline pipeline) {
        ChannelHandlerContext http1 = pipeline.context(CombinedChannelDuplexHandler.class);
        if (http1 != null) {
            pipeline.addAfter(http1.name(), null, new OfHttp1());
            UnfinishedHttp1.limit(http1);
        }
        Http2ConnectionHandler http2 = pipeline.get(Http2ConnectionHandler.class);
        if (http2 != null) {
            Http2ConnectionDecoder decoder = http2.decoder();
            decoder.frameListener(new OfHttp2(decoder.frameListener()));
            Http2Seat.follow(http2);
            UnfinishedRequests.limit(pipeline.channel(), http2, path -> false);
            http2.connection().addListener(new ProvokedResets(pipeline.context(http2), http2));
        }
        pipeline.remove(this);
    }

    private static final class OfHttp1 extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object message) {
            if (message instanceof HttpRequest request) {
                request.headers().remove(HttpHeaderNames.UPGRADE);
                request.setUri(RawPath.guarded(request.uri()));
            }
            ctx.fireChannelRead(message);
        }
    }

    private static final class OfHttp2 extends Http2FrameListenerDecorator {
        OfHttp2(Http2FrameListener library) {
            super(library);
        }

        @Override
        public void onHeadersRead(ChannelHandlerContext ctx, int stream, Http2Headers headers, int padding, boolean end)
                throws Http2Exception {
            super.onHeadersRead(ctx, stream, guarded(headers), padding, end);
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
            super.onHeadersRead(ctx, stream, guarded(headers), dependsOn, weight, exclusive, padding, end);
        }

        private static Http2Headers guarded(Http2Headers headers) {
            CharSequence path = headers.path(); // null for trailers
            return path == null ? headers : headers.path(RawPath.guarded(path.toString()));
        }
    }
}
