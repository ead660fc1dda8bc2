package io.serviceregistry.client.internal.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;

/**
 * The SslContext of one channel. It creates each connection's engine from the latest reloaded context.
 *
 * <p>The engine uses the host given here, because gRPC would treat all of {@code registry_n1:7401} as the host.
 */
final class PerNodeSslContext extends SslContext {
    private final Supplier<SslContext> current;
    private final String host;
    private final int port;

    PerNodeSslContext(Supplier<SslContext> current, String host, int port) {
        this.current = current;
        this.host = host;
        this.port = port;
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator) {
        return current.get().newEngine(allocator, host, port);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
        return newEngine(allocator);
    }

    @Override
    public boolean isClient() {
        return true;
    }

    @Override
    public List<String> cipherSuites() {
        return current.get().cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // abstract in Netty, and called by gRPC
    public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return current.get().applicationProtocolNegotiator();
    }

    @Override
    public SSLSessionContext sessionContext() {
        return current.get().sessionContext();
    }
}
