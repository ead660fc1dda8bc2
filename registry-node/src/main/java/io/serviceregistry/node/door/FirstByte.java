package io.serviceregistry.node.door;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.serviceregistry.node.tls.Handshakes;

/** Tells TLS from plaintext by the first byte of one connection, so that one port takes both, and closes what the mode does not take. */
public abstract class FirstByte extends ChannelInboundHandlerAdapter {
    private final Handshakes handshakes;

    protected FirstByte(Handshakes handshakes) {
        this.handshakes = handshakes;
    }

    /** Puts behind this handler what reads the connection from its first byte on: for TLS, an {@link SslHandler}. */
    protected abstract void goOn(ChannelHandlerContext ctx, boolean encrypted);

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        boolean encrypted = bytes.getByte(bytes.readerIndex()) == Handshakes.FIRST_BYTE;
        String connection =
                "from " + ctx.channel().remoteAddress() + " to " + ctx.channel().localAddress();
        if (!encrypted && !handshakes.admitPlaintext(connection)) {
            bytes.release();
            var unused = ctx.close();
            return;
        }
        goOn(ctx, encrypted);
        if (encrypted) {
            ctx.pipeline().get(SslHandler.class).handshakeFuture().addListener(handshake -> {
                if (!handshake.isSuccess()) {
                    handshakes.failed(connection, handshake.cause());
                }
            });
        }
        ctx.pipeline().remove(this);
        ctx.fireChannelRead(bytes);
    }
}
