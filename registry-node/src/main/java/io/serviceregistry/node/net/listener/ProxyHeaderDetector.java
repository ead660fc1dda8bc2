package io.serviceregistry.node.net.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.ProtocolDetectionState;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.serviceregistry.node.config.value.ProxyProtocolSources;
import java.util.List;

/**
 * Detects whether a connection starts with a PROXY protocol header, and then removes itself. A header from a listed source goes to
 * {@link ProxyHeaderHandler}, and one from any other address closes the connection. The handshake timeout of the connection's slot bounds
 * the wait for the header. Only a listed source waits: the header of another address is detected merely to name the cause, also if the list
 * is empty, and would otherwise fail as a malformed request.
 *
 * <p>Armeria's own support is not used: it believes every sender, and would read the header after the node's TLS handler.
 */
final class ProxyHeaderDetector extends ByteToMessageDecoder {
    private final boolean listed;

    private ProxyHeaderDetector(boolean listed) {
        this.listed = listed;
    }

    /** Makes a detector the first handler of an accepted socket, once the initializers of its server have added theirs. */
    static void install(Channel connection, boolean listed) {
        connection.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRegistered(ChannelHandlerContext ctx) {
                ctx.pipeline().addFirst(new ProxyHeaderDetector(listed));
                ctx.fireChannelRegistered();
                ctx.pipeline().remove(this);
            }
        });
    }

    @Override
    protected void decode(ChannelHandlerContext ctx, ByteBuf received, List<Object> unused) {
        // Needs 12 bytes. The first message of every protocol that a node serves is longer.
        ProtocolDetectionState header =
                HAProxyMessageDecoder.detectProtocol(received).state();
        if (listed && header == ProtocolDetectionState.NEEDS_MORE_DATA) {
            return;
        }
        if (header == ProtocolDetectionState.DETECTED) {
            if (!listed) {
                received.skipBytes(received.readableBytes());
                ProxyHeaderHandler.reject(
                        ctx, "it sent a PROXY protocol header, but is not listed in " + ProxyProtocolSources.KEY);
                return;
            }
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
