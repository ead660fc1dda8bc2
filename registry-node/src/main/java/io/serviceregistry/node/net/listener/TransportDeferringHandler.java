package io.serviceregistry.node.net.listener;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;

/**
 * Postpones gRPC's setup of an accepted socket until its handshake starts, so that a waiting connection costs little, and one whose client
 * gives up is never set up. Must be the last handler that the server channel has before Netty adds its own.
 */
final class TransportDeferringHandler extends ChannelInboundHandlerAdapter {
    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        ((Channel) accepted).pipeline().addLast(new ChannelInitializer<>() {
            @Override
            protected void initChannel(Channel connection) {
                // Netty has appended gRPC's initializer, and would run it next.
                connection
                        .pipeline()
                        .addFirst(
                                new HandshakePacingHandler(connection.pipeline().removeLast()));
            }
        });
        ctx.fireChannelRead(accepted);
    }
}
