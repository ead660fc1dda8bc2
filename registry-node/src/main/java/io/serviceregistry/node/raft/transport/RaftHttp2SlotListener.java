package io.serviceregistry.node.raft.transport;

import io.serviceregistry.node.net.limits.ConnectionSlot;
import io.serviceregistry.node.net.limits.PortLimitKind;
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
 * {@code net.listener.Http2SlotListener}, because Ratis shades its own Netty.
 */
final class RaftHttp2SlotListener extends Http2FrameListenerDecorator {
    private final Http2ConnectionHandler http2;
    private boolean handshakeDone;

    private RaftHttp2SlotListener(Http2ConnectionHandler http2) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
    }

    static void install(Http2ConnectionHandler http2) {
        http2.decoder().frameListener(new RaftHttp2SlotListener(http2));
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) throws Http2Exception {
        if (!handshakeDone) {
            handshakeDone = true;
            ConnectionSlot slot = RaftConnectionAcceptor.slotOf(ctx.channel());
            slot.handshakeCompleted(ctx.pipeline().get(SslHandler.class) != null);
            http2.connection().addListener(new Http2ConnectionAdapter() {
                @Override
                public void onGoAwaySent(int lastStream, long error, ByteBuf why) {
                    if (error == Http2Error.ENHANCE_YOUR_CALM.code()) {
                        slot.recordRejection(PortLimitKind.FLOOD, why.toString(StandardCharsets.UTF_8));
                    }
                }
            });
        }
        super.onSettingsRead(ctx, settings);
    }
}
