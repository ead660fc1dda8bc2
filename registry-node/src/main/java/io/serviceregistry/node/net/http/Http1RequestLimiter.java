package io.serviceregistry.node.net.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.serviceregistry.node.net.limits.ConnectionSlot;
import io.serviceregistry.node.net.limits.PortLimitKind;
import io.serviceregistry.node.net.listener.ConnectionAcceptor;
import io.serviceregistry.node.net.listener.RequestBufferEstimator;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes an HTTP/1 connection whose headers arrive too slowly, or whose body exceeds the request memory quota. Armeria's request timeout
 * starts only when the headers are complete. Installed behind the decoder, with a second handler that sees the raw bytes.
 */
public final class Http1RequestLimiter extends ChannelInboundHandlerAdapter {
    private final ConnectionSlot slot;
    private @Nullable Future<?> headerTimeout;
    private boolean awaitsHeaders;
    private boolean inBody;
    private long bodyBytes;

    private Http1RequestLimiter(ConnectionSlot slot) {
        this.slot = slot;
    }

    public static void install(ChannelHandlerContext decoder) {
        Http1RequestLimiter request = new Http1RequestLimiter(ConnectionAcceptor.slotOf(decoder.channel()));
        decoder.pipeline()
                .addBefore(decoder.name(), null, request.new HeaderTimer())
                .addAfter(decoder.name(), null, request);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof HttpRequest) {
            slot.handshakeCompleted(ctx.pipeline().get(SslHandler.class) != null);
            reset();
            inBody = true;
        }
        if (message instanceof LastHttpContent) {
            reset();
        } else if (message instanceof HttpContent part) {
            int cost = RequestBufferEstimator.costOf(part.content().readableBytes());
            bodyBytes += cost;
            if (!slot.reserve(cost)) {
                var unused = ctx.close();
            }
        }
        ctx.fireChannelRead(message);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        reset();
    }

    private void reset() {
        slot.release(bodyBytes);
        bodyBytes = 0;
        inBody = false;
        awaitsHeaders = false;
        if (headerTimeout != null) {
            headerTimeout.cancel(false);
            headerTimeout = null;
        }
    }

    private final class HeaderTimer extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            awaitsHeaders = !inBody;
            ctx.fireChannelRead(bytes);
            if (awaitsHeaders && headerTimeout == null) {
                long nanos = slot.limits().requestTime().toNanos();
                headerTimeout = ctx.executor().schedule(() -> onHeaderTimeout(ctx), nanos, TimeUnit.NANOSECONDS);
            }
        }

        private void onHeaderTimeout(ChannelHandlerContext ctx) {
            long seconds = slot.limits().requestTime().toSeconds();
            slot.recordRejection(PortLimitKind.REQUEST_TIME, "request headers not received within " + seconds + " s");
            var unused = ctx.close();
        }
    }
}
