package io.serviceregistry.checks;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.concurrent.CompletableFuture;

/** The last handler of a connection or stream: whatever ends it before there is a finding is a critical one. */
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
        // Told before the streams of HTTP/2 are closed for it.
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
