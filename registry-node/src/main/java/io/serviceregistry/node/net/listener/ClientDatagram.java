package io.serviceregistry.node.net.listener;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.ProtocolDetectionState;
import io.netty.handler.codec.haproxy.HAProxyMessage;
import io.netty.handler.codec.haproxy.HAProxyMessageDecoder;
import io.serviceregistry.node.net.limits.PortLimitKind;
import java.net.InetAddress;
import java.util.Optional;

/** The payload of a datagram and the address of its client, which a PROXY protocol header may name, by the same rules as for a connection. */
public final class ClientDatagram {
    private final InetAddress client;
    private final byte[] payload;

    private ClientDatagram(InetAddress client, ByteBuf payload) {
        this.client = client;
        this.payload = ByteBufUtil.getBytes(payload);
    }

    /** Reads a datagram without releasing it. Returns empty, and records the reason, if its header is rejected. */
    public static Optional<ClientDatagram> read(DatagramPacket packet, ListenerSettings listener) {
        InetAddress sender = packet.sender().getAddress();
        if (HAProxyMessageDecoder.detectProtocol(packet.content()).state() != ProtocolDetectionState.DETECTED) {
            return Optional.of(new ClientDatagram(sender, packet.content()));
        }
        boolean listed = listener.proxyProtocolSources().contains(sender);
        Optional<ClientDatagram> datagram = listed ? decode(sender, packet.content()) : Optional.empty();
        if (datagram.isEmpty()) {
            listener.quota()
                    .rejections()
                    .record(
                            PortLimitKind.PROXY_HEADER,
                            sender,
                            listed ? ProxyHeaderHandler.INVALID : ProxyHeaderGuard.UNLISTED);
        }
        return datagram;
    }

    public InetAddress client() {
        return client;
    }

    public byte[] payload() {
        return payload;
    }

    /** Netty offers its parser only as a handler, which emits the header and then the remaining bytes. */
    private static Optional<ClientDatagram> decode(InetAddress sender, ByteBuf content) {
        EmbeddedChannel decoder = new EmbeddedChannel(new HAProxyMessageDecoder());
        try {
            decoder.writeInbound(content.retain());
            Object[] parts = decoder.inboundMessages().toArray();
            if (parts.length == 2 && parts[0] instanceof HAProxyMessage header && parts[1] instanceof ByteBuf payload) {
                return Optional.of(new ClientDatagram(
                        ProxyHeaderHandler.findClient(header, sender).orElse(sender), payload));
            }
            return Optional.empty();
        } catch (DecoderException e) {
            return Optional.empty();
        } finally {
            decoder.finishAndReleaseAll();
        }
    }
}
