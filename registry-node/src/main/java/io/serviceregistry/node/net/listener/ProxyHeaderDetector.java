package io.serviceregistry.node.net.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.ProtocolDetectionState;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import java.util.List;

/**
 * Detects whether the connection of a listed source starts with a PROXY protocol header, and then removes itself. A header goes to
 * {@link ProxyHeaderHandler}. The handshake timeout of the connection's slot bounds the wait for it.
 *
 * <p>Armeria's own support is not used: it believes every sender, and would read the header after the node's TLS handler.
 */
final class ProxyHeaderDetector extends ByteToMessageDecoder {
    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf received, List<Object> unused) {
        // Needs 12 bytes. The first message of every protocol that a node serves is longer.
        ProtocolDetectionState header =
                HAProxyMessageDecoder.detectProtocol(received).state();
        if (header == ProtocolDetectionState.NEEDS_MORE_DATA) {
            return;
        }
        if (header == ProtocolDetectionState.DETECTED) {
            ProxyHeaderHandler.addAfter(ctx);
        }
        ctx.pipeline().remove(this); // passes the received bytes on
    }

    /** Drops the bytes of a connection that has closed before they could be classified. */
    @Override
    protected void decodeLast(ChannelHandlerContext ctx, ByteBuf received, List<Object> unused) {
        received.skipBytes(received.readableBytes());
    }
}
