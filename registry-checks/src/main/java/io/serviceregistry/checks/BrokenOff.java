package io.serviceregistry.checks;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.concurrent.CompletableFuture;

/** The last Netty handler of a probe's connection or stream. Fails the probe if the channel closes or breaks before a result. */
final class BrokenOff extends ChannelInboundHandlerAdapter {
    private final CompletableFuture<Finding> finding;

    BrokenOff(CompletableFuture<Finding> finding) {
        this.finding = finding;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        finding.complete(Finding.critical("closed without an answer"));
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
        finding.complete(Finding.critical(FailureText.of(failure)));
    }
}
