package io.serviceregistry.node.net.http;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.concurrent.Future;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import io.serviceregistry.node.net.listener.StalledReaderWatchdog;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Ends HTTP/1 responses and connections as simple clients expect. Installed behind the codec, and confined to the event loop.
 *
 * <ul>
 *   <li>An HTTP/1.0 client is told that its connection stays open, and gets no chunks. Armeria treats it as an HTTP/1.1 client.
 *   <li>The last response is followed by a {@linkplain LingeringCloseHandler lingering close}.
 *   <li>A client that shuts down its output right after its request, as {@code nc -N} does, still gets the response.
 * </ul>
 */
public final class Http1ConnectionHandler extends ChannelDuplexHandler {
    /**
     * An end of input that follows a request within this time counts as a half-close. A later one means that the client has given up, and
     * cancels the request. TCP does not distinguish the two.
     */
    private static final Duration HALF_CLOSE_WINDOW = Duration.ofMillis(500);

    /** The time for which a half-closed connection waits for its responses. It is short, because the client may be gone after all. */
    private static final Duration MAX_HALF_CLOSED_TIME = Duration.ofSeconds(3);

    private final LingeringCloseHandler closer;
    private int openRequests;
    private boolean inRequest;
    private long requestEndNanos;
    private boolean http10;
    private boolean halfClosed;

    // The state of the response that is being written.
    private boolean informational;
    private boolean last;
    private boolean endsAtClose;

    Http1ConnectionHandler(LingeringCloseHandler closer) {
        this.closer = closer;
    }

    public static void install(ChannelHandlerContext codec) {
        ChannelPipeline pipeline = codec.pipeline();
        LingeringCloseHandler closer = new LingeringCloseHandler(
                ConnectionAcceptor.slotOf(codec.channel()).limits().requestTime());
        pipeline.addAfter(pipeline.context(StalledReaderWatchdog.class).name(), null, closer)
                .addAfter(codec.name(), null, new Http1ConnectionHandler(closer))
                .addAfter(codec.name(), null, new HeaderFlushDelay());
        codec.channel().config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof HttpRequest request) {
            http10 = request.protocolVersion().equals(HttpVersion.HTTP_1_0);
            inRequest = true;
            openRequests++;
        }
        if (message instanceof LastHttpContent) {
            inRequest = false;
            requestEndNanos = ctx.executor().ticker().nanoTime();
        }
        ctx.fireChannelRead(message);
    }

    @Override
    public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
        if (message instanceof HttpResponse response) {
            startResponse(response);
        }
        if (!(message instanceof LastHttpContent) || informational) {
            var unused = ctx.write(message, promise);
            return;
        }
        openRequests--;
        if (last) {
            closer.onLastResponse();
        }
        if (endsAtClose || (halfClosed && openRequests == 0)) {
            ctx.write(message, promise.unvoid()).addListener(ChannelFutureListener.CLOSE);
        } else {
            var unused = ctx.write(message, promise);
        }
    }

    private void startResponse(HttpResponse response) {
        informational = response.status().codeClass() == HttpStatusClass.INFORMATIONAL;
        endsAtClose = http10 && HttpUtil.isTransferEncodingChunked(response);
        last = endsAtClose || !HttpUtil.isKeepAlive(response);
        if (http10) {
            response.headers()
                    .remove(HttpHeaderNames.TRANSFER_ENCODING)
                    .set(HttpHeaderNames.CONNECTION, last ? HttpHeaderValues.CLOSE : HttpHeaderValues.KEEP_ALIVE);
        }
        HeaderCapitalization.apply(response.headers());
    }

    /** Consumes the events of a half-close, which Armeria would log as unexpected. */
    @Override
    public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            onEndOfInput(ctx);
        } else if (!(event instanceof ChannelInputShutdownReadComplete
                || event instanceof ChannelOutputShutdownEvent)) {
            ctx.fireUserEventTriggered(event);
        }
    }

    private void onEndOfInput(ChannelHandlerContext ctx) {
        halfClosed = !inRequest && ctx.executor().ticker().nanoTime() - requestEndNanos < HALF_CLOSE_WINDOW.toNanos();
        if (!halfClosed) {
            abort(ctx);
            return;
        }
        Future<?> timeout =
                ctx.executor().schedule(() -> abort(ctx), MAX_HALF_CLOSED_TIME.toNanos(), TimeUnit.NANOSECONDS);
        ctx.channel().closeFuture().addListener(closed -> timeout.cancel(false));
        if (openRequests == 0) {
            // The end of the last response may still be queued.
            ctx.pipeline().get(StalledReaderWatchdog.class).flushPending().addListener(flushed -> abort(ctx));
        }
    }

    /** Closes without the pipeline, as Netty does at the end of input, because TLS would wait until its notification is written. */
    private static void abort(ChannelHandlerContext ctx) {
        ctx.channel().unsafe().close(ctx.voidPromise());
    }
}
