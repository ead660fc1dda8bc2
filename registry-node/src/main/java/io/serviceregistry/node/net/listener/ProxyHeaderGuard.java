package io.serviceregistry.node.net.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ProtocolDetectionState;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.serviceregistry.node.config.value.ProxyProtocolSources;

/**
 * Rejects a PROXY protocol header from an address that is not listed, so that the log names the setting. It looks only at the first read,
 * and holds nothing back. A header that it misses is not believed either, and fails as a malformed request.
 */
final class ProxyHeaderGuard extends ChannelInboundHandlerAdapter {
    static final String UNLISTED = "it sent a PROXY protocol header, but is not listed in " + ProxyProtocolSources.KEY;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf received = (ByteBuf) message;
        if (HAProxyMessageDecoder.detectProtocol(received).state() == ProtocolDetectionState.DETECTED) {
            received.release();
            ProxyHeaderHandler.reject(ctx, UNLISTED);
        } else {
            ctx.pipeline().remove(this);
            ctx.fireChannelRead(received);
        }
    }
}
