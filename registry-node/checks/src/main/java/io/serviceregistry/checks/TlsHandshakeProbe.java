package io.serviceregistry.checks;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.util.Map;

/** Passes once the TLS handshake has succeeded. Sends no application data. */
final class TlsHandshakeProbe extends ChannelInboundHandlerAdapter {
    private final ProbeFuture result;

    TlsHandshakeProbe(ProbeFuture result) {
        this.result = result;
    }

    void start(Channel channel, ProbeTarget target, ProbeTls tls) {
        tls.addTo(channel, target, Map.of());
        channel.pipeline().addLast(this, new ProbeConnectionErrorHandler(result));
        channel.flush();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof SslHandshakeCompletionEvent handshake && handshake.isSuccess()) {
            result.complete(ProbeResult.passing("connected with TLS"));
        }
        context.fireUserEventTriggered(event);
    }
}
