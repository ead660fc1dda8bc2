package io.serviceregistry.node.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.ssl.SslHandler;
import io.serviceregistry.node.connection.Limit;
import io.serviceregistry.node.connection.Seat;
import io.serviceregistry.node.door.Entrance;
import io.serviceregistry.node.door.Pieces;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Closes an HTTP/1 connection whose headers arrive too slowly, or whose body exceeds the request memory quota. Armeria's request timeout
 * starts only when the headers are complete. Installed behind the decoder, with a second handler that sees the raw bytes.
 */
final class UnfinishedHttp1 extends ChannelInboundHandlerAdapter {
    private final Seat seat;
    private @Nullable Future<?> late;
    private boolean awaitsHeaders;
    private boolean inBody;
    private long bodyBytes;

    private UnfinishedHttp1(Seat seat) {
        this.seat = seat;
    }

    static void limit(ChannelHandlerContext decoder) {
        UnfinishedHttp1 request = new UnfinishedHttp1(Entrance.seatOf(decoder.channel()));
        decoder.pipeline().addBefore(decoder.name(), null, request.new Bytes()).addAfter(decoder.name(), null, request);
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        if (message instanceof HttpRequest) {
            seat.greeted(ctx.pipeline().get(SslHandler.class) != null);
            forget();
            inBody = true;
        }
        if (message instanceof LastHttpContent) {
            forget();
        } else if (message instanceof HttpContent part) {
            int cost = Pieces.costOf(part.content().readableBytes());
            bodyBytes += cost;
            if (!seat.hold(cost)) {
                var unused = ctx.close();
            }
        }
        ctx.fireChannelRead(message);
    }

    @Override
    public void handlerRemoved(ChannelHandlerContext ctx) {
        forget();
    }

    private void forget() {
        seat.release(bodyBytes);
        bodyBytes = 0;
        inBody = false;
        awaitsHeaders = false;
        if (late != null) {
            late.cancel(false);
            late = null;
        }
    }

    private final class Bytes extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext ctx, Object bytes) {
            awaitsHeaders = !inBody;
            ctx.fireChannelRead(bytes);
            if (awaitsHeaders && late == null) {
                late = ctx.executor()
                        .schedule(() -> giveUp(ctx), seat.limits().requestTime().toNanos(), TimeUnit.NANOSECONDS);
            }
        }

        private void giveUp(ChannelHandlerContext ctx) {
            seat.met(
                    Limit.REQUEST_TIME,
                    "request headers not received within "
                            + seat.limits().requestTime().toSeconds() + " s");
            var unused = ctx.close();
        }
    }
}
