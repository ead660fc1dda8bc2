package io.serviceregistry.node.net.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.ssl.SslHandler;
import io.serviceregistry.node.net.limits.ConnectionSlot;
import io.serviceregistry.node.net.limits.PortLimitKind;
import java.nio.charset.StandardCharsets;

/**
 * Reports HTTP/2 events to the slot of a connection: the first SETTINGS frame, which completes the handshake, and any GOAWAY sent because
 * the client floods the server.
 */
public final class Http2SlotListener extends Http2FrameListenerDecorator {
    private final Http2ConnectionHandler http2;
    private boolean settingsReceived;

    private Http2SlotListener(Http2ConnectionHandler http2) {
        super(http2.decoder().frameListener());
        this.http2 = http2;
    }

    public static void install(Http2ConnectionHandler http2) {
        http2.decoder().frameListener(new Http2SlotListener(http2));
    }

    @Override
    public void onSettingsRead(ChannelHandlerContext ctx, Http2Settings settings) throws Http2Exception {
        if (!settingsReceived) {
            settingsReceived = true;
            ConnectionSlot slot = ConnectionAcceptor.slotOf(ctx.channel());
            slot.handshakeCompleted(ctx.pipeline().get(SslHandler.class) != null);
            http2.connection().addListener(new Http2ConnectionAdapter() {
                @Override
                public void onGoAwaySent(int lastStream, long error, ByteBuf debugData) {
                    if (error == Http2Error.ENHANCE_YOUR_CALM.code()) {
                        slot.recordRejection(PortLimitKind.FLOOD, debugData.toString(StandardCharsets.UTF_8));
                    }
                }
            });
        }
        super.onSettingsRead(ctx, settings);
    }
}
