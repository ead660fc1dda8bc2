package io.serviceregistry.node.protocol.dns;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.DatagramPacket;
import io.serviceregistry.node.net.listener.ClientDatagram;
import io.serviceregistry.node.net.listener.ListenerSettings;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves DNS queries over UDP. While the socket is not writable, queries are dropped, and their senders retry. */
@ChannelHandler.Sharable
final class UdpDnsHandler extends SimpleChannelInboundHandler<DatagramPacket> {
    private static final Logger LOG = LoggerFactory.getLogger(UdpDnsHandler.class);

    private final DnsMessageHandler handler;
    private final ListenerSettings listener;
    private boolean hasWarned;

    UdpDnsHandler(DnsMessageHandler handler, ListenerSettings listener) {
        this.handler = handler;
        this.listener = listener;
    }

    @Override
    protected void channelRead0(ChannelHandlerContext ctx, DatagramPacket packet) {
        ClientDatagram query = ClientDatagram.read(packet, listener).orElse(null);
        if (query == null || !ctx.channel().isWritable()) {
            handler.onDropped();
            return;
        }
        InetSocketAddress sender = packet.sender();
        handler.handle(query.payload(), query.client(), true).ifPresent(response -> {
            var unused = response.thenAccept(bytes -> send(ctx, bytes, sender));
        });
    }

    private static void send(ChannelHandlerContext ctx, byte[] response, InetSocketAddress to) {
        var unused = ctx.writeAndFlush(new DatagramPacket(Unpooled.wrappedBuffer(response), to));
    }

    /** Keeps the socket open after an error, because all clients share it. */
    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
        handler.onDropped();
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn("Dropped a DNS datagram after an error; further drops are counted but not logged", cause);
        }
    }
}
