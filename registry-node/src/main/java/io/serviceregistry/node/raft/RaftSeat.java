package io.serviceregistry.node.raft;

import io.serviceregistry.node.connection.Limit;
import io.serviceregistry.node.connection.Seat;
import java.nio.charset.StandardCharsets;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBuf;
import org.apache.ratis.thirdparty.io.netty.channel.ChannelHandlerContext;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2ConnectionAdapter;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2ConnectionHandler;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Error;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Exception;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2Settings;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslHandler;

/**
 * Notifies the slot of a Raft connection when the HTTP/2 handshake completes, and when a flood limit is hit. Duplicates
 * {@code door.Http2Seat}, because Ratis shades its own Netty.
 */
final class RaftSeat extends Http2FrameListenerDecorator {
    private final Http2ConnectionHandler http2;
    private boolean greeted;

    private RaftSeat(Http2ConnectionHandler http2) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
    }

    static void follow(Http2ConnectionHandler http2) {
        http2.decoder().frameListener(new RaftSeat(http2));
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) throws Http2Exception {
        if (!greeted) {
            greeted = true;
            Seat seat = RaftEntrance.seatOf(ctx.channel());
            seat.greeted(ctx.pipeline().get(SslHandler.class) != null);
            http2.connection().addListener(new Http2ConnectionAdapter() {
                @Override
                public void onGoAwaySent(int lastStream, long error, ByteBuf why) {
                    if (error == Http2Error.ENHANCE_YOUR_CALM.code()) {
                        seat.met(Limit.FLOOD, why.toString(StandardCharsets.UTF_8));
                    }
                }
            });
        }
        super.onSettingsRead(ctx, settings);
    }
}
