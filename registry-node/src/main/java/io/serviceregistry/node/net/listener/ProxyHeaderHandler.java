package io.serviceregistry.node.net.listener;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.haproxy.HAProxyCommand;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.netty.util.NetUtil;
import io.netty.util.ReferenceCountUtil;
import io.serviceregistry.node.config.value.ProxyProtocolSources;
import io.serviceregistry.node.net.limits.ConnectionSlot;
import io.serviceregistry.node.net.limits.PortLimitKind;
import java.net.InetAddress;
import java.util.Optional;

/**
 * Assigns a connection to the client that its PROXY protocol header names, and then removes itself. Only the first header counts, because
 * a second one comes from the client.
 */
final class ProxyHeaderHandler extends ChannelInboundHandlerAdapter {
    static final String INVALID =
            "it is listed in " + ProxyProtocolSources.KEY + ", but its PROXY protocol header is invalid or too long";

    /** The limit for the extensions of a version 2 header, which are ignored. Cloud load balancers send about 100 bytes. */
    private static final int MAX_TLV_BYTES = 4 << 10;

    private ProxyHeaderHandler() {}

    /** Adds Netty's decoder, which removes itself after the header, and this handler. */
    static void addAfter(ChannelHandlerContext ctx) {
        ctx.pipeline()
                .addAfter(ctx.name(), null, new ProxyHeaderHandler())
                .addAfter(ctx.name(), null, new HAProxyMessageDecoder(MAX_TLV_BYTES));
    }

    static void reject(ChannelHandlerContext ctx, String reason) {
        ConnectionAcceptor.slotOf(ctx.channel()).recordRejection(PortLimitKind.PROXY_HEADER, reason);
        var unused = ctx.close();
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        try {
            // After an invalid header, the decoder may still pass on what followed it.
            if (ctx.channel().isActive() && message instanceof HAProxyMessage header) {
                ConnectionSlot slot = ConnectionAcceptor.slotOf(ctx.channel());
                findClient(header, slot.address()).ifPresent(slot::assignTo);
                ctx.pipeline().remove(this);
                ctx.read(); // the header has used up the read of a server that requests each one
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        if (cause instanceof DecoderException) {
            // The exception's message quotes the header, which must not reach the log.
            reject(ctx, INVALID);
        } else {
            ctx.fireExceptionCaught(cause);
        }
    }

    /** Returns empty for the load balancer's own connections, such as health checks, and for clients without an IP address. */
    static Optional<InetAddress> findClient(HAProxyMessage header, InetAddress balancer) {
        if (header.command() == HAProxyCommand.LOCAL) {
            return Optional.empty();
        }
        // A loopback client is on the load balancer's host, and must not count as local if that is another host.
        return switch (header.proxiedProtocol().addressFamily()) {
            case AF_IPv4, AF_IPv6 ->
                Optional.ofNullable(NetUtil.createInetAddressFromIpAddressString(header.sourceAddress()))
                        .filter(client -> !client.isLoopbackAddress() || balancer.isLoopbackAddress());
            case AF_UNIX, AF_UNSPEC -> Optional.empty();
        };
    }
}
