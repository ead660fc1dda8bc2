package io.serviceregistry.node.net.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.ProtocolDetectionResult;
import io.netty.handler.codec.ProtocolDetectionState;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.handler.codec.haproxy.HAProxyProtocolVersion;
import java.util.List;

/**
 * Detects whether the connection of a listed source starts with a PROXY protocol header, and then removes itself. A header goes to
 * {@link ProxyHeaderHandler}. The handshake timeout of the connection's slot bounds the wait for it.
 *
 * <p>Armeria's own support is not used: it believes every sender, and would read the header after the node's TLS handler.
 */
final class ProxyHeaderDetector extends ByteToMessageDecoder {
    /** The maximum length of a version 1 header, with its line end. */
    private static final int MAX_LINE_BYTES = 107;

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf received, List<Object> unused) {
        // Needs 12 bytes. The first message of every protocol that a node serves is longer.
        ProtocolDetectionResult<HAProxyProtocolVersion> header = HAProxyMessageDecoder.detectProtocol(received);
        if (header.state() == ProtocolDetectionState.NEEDS_MORE_DATA) {
            return;
        }
        if (header.detectedProtocol() == HAProxyProtocolVersion.V1) {
            int length = received.bytesBefore(Math.min(received.readableBytes(), MAX_LINE_BYTES), (byte) '\n');
            if (length < 0 && received.readableBytes() < MAX_LINE_BYTES) {
                return;
            }
            replaceZeroPorts(received, length);
        }
        if (header.state() == ProtocolDetectionState.DETECTED) {
            ProxyHeaderHandler.addAfter(ctx);
        }
        ctx.pipeline().remove(this); // passes the received bytes on
    }

    /** The specification allows the port 0, but Netty rejects it in version 1. The node does not use the ports. */
    private static void replaceZeroPorts(ByteBuf line, int length) {
        int start = line.readerIndex();
        for (int i = start + 1; i < start + length - 1; i++) {
            if (line.getByte(i - 1) == ' ' && line.getByte(i) == '0' && Character.isWhitespace(line.getByte(i + 1))) {
                line.setByte(i, '1');
            }
        }
    }

    /** Drops the bytes of a connection that has closed before they could be classified. */
    @Override
    protected void decodeLast(ChannelHandlerContext ctx, ByteBuf received, List<Object> unused) {
        received.skipBytes(received.readableBytes());
    }
}
