package io.serviceregistry.node.net.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslCompletionEvent;
import io.netty.handler.ssl.SslContext;
import io.serviceregistry.node.net.listener.ReloadingSslContext;
import io.serviceregistry.node.net.listener.TlsDetectionHandler;
import io.serviceregistry.node.net.tls.NodeTls;
import javax.net.ssl.SSLException;

/**
 * Terminates TLS in front of Armeria, which then reads plaintext. Armeria's own TLS support waits the whole idle timeout for a ClientHello,
 * logs every failure, and would put the handler that rewrites requests before the decryption.
 */
public final class HttpTlsHandler extends TlsDetectionHandler {
    private final SslContext context;

    public HttpTlsHandler(NodeTls tls) {
        super(tls);
        this.context = ReloadingSslContext.forClients(tls, "h2", "http/1.1");
    }

    @Override
    protected void addProtocolHandlers(ChannelHandlerContext ctx, boolean encrypted) {
        if (encrypted) {
            ctx.pipeline()
                    .addAfter(ctx.name(), null, new TlsErrorHandler())
                    .addAfter(ctx.name(), null, context.newHandler(ctx.alloc()));
        }
    }

    /** Closes the connection silently on a TLS error. Armeria would log a stack trace for every failed handshake. */
    private static final class TlsErrorHandler extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable failure) {
            if (failure instanceof SSLException || failure instanceof DecoderException) {
                var unused = ctx.close();
            } else {
                ctx.fireExceptionCaught(failure);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
            if (!(event instanceof SslCompletionEvent end) || end.isSuccess()) {
                ctx.fireUserEventTriggered(event);
            }
        }
    }
}
