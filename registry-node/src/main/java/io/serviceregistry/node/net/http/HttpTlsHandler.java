package io.serviceregistry.node.net.http;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslCompletionEvent;
import io.netty.handler.ssl.SslContext;
import io.serviceregistry.node.net.listener.ReloadingSslContext;
import io.serviceregistry.node.net.listener.TlsDetectionHandler;
import io.serviceregistry.node.net.tls.NodeTls;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * Terminates TLS in front of Armeria, which then reads plaintext. Armeria's own TLS support waits the whole idle timeout for a ClientHello,
 * logs every failure, and would put the handler that rewrites requests before the decryption.
 */
public final class HttpTlsHandler extends TlsDetectionHandler {
    private final NodeTls tls;
    private final SslContext context;

    public HttpTlsHandler(NodeTls tls) {
        super(tls);
        this.tls = tls;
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

    /**
     * Verifies the certificate again at intervals, so that the removal of its CA locks the client out. HTTP connections have no maximum age,
     * because the HTTP client of Java 17 fails its open requests when it receives GOAWAY.
     */
    @Override
    protected void onClientCertificate(Channel channel, SSLSession session) {
        long millis = tls.connectionAge().toMillis();
        Runnable verify = () -> {
            if (!tls.trustsClient(session)) {
                closeAfter(channel, Duration.ZERO);
            }
        };
        var checks = channel.eventLoop().scheduleAtFixedRate(verify, millis, millis, TimeUnit.MILLISECONDS);
        channel.closeFuture().addListener(closed -> checks.cancel(false));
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
