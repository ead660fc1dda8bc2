package io.serviceregistry.checks;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.nio.channels.ClosedChannelException;

/** The last Netty handler of a probe's connection or stream. Fails the probe if the channel closes or breaks before a result. */
final class ProbeConnectionErrorHandler extends ChannelInboundHandlerAdapter {
    private final ProbeFuture result;

    ProbeConnectionErrorHandler(ProbeFuture result) {
        this.result = result;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        result.setError(new ClosedChannelException());
        result.complete(ProbeResult.critical("closed without an answer"));
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        // A TLS handshake failure is signalled here before it closes the HTTP/2 streams.
        if (event instanceof SslHandshakeCompletionEvent handshake && !handshake.isSuccess()) {
            exceptionCaught(context, handshake.cause());
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable failure) {
        result.setError(failure);
        result.complete(ProbeResult.critical(ProbeErrorFormatter.of(failure)));
    }
}
