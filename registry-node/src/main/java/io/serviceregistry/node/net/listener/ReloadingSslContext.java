package io.serviceregistry.node.net.listener;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.codec.http2.Http2SecurityUtil;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.net.tls.NodeTls;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;
import org.jspecify.annotations.Nullable;

/**
 * A Netty {@code SslContext} that uses the current certificates for each new connection. gRPC accepts a context only once, but requests a
 * new engine from it for every connection.
 */
public final class ReloadingSslContext extends SslContext {
    private final Supplier<SslContext> current;

    /** The server that a client connects to, or null to take the one that gRPC names. */
    private final @Nullable HostPort server;

    private ReloadingSslContext(Supplier<SslContext> current) {
        this(current, null);
    }

    private ReloadingSslContext(Supplier<SslContext> current, @Nullable HostPort server) {
        this.current = current;
        this.server = server;
    }

    private static SslContext jdk(SSLContext material, boolean client, ClientAuth certificate, String... protocols) {
        return new JdkSslContext(
                material,
                client,
                Http2SecurityUtil.CIPHERS,
                SupportedCipherSuiteFilter.INSTANCE,
                NodeTls.alpn(protocols),
                certificate,
                NodeTls.VERSIONS.toArray(String[]::new),
                false);
    }

    /** Returns a server context for clients, whose certificates are optional. {@code protocols} are ALPN names in order of preference. */
    public static SslContext forClients(NodeTls tls, String... protocols) {
        return new ReloadingSslContext(() ->
                tls.findBoringSsl().orElseGet(() -> jdk(tls.forClients(), false, ClientAuth.OPTIONAL, protocols)));
    }

    /** Returns a server context that accepts only the nodes of this cluster (mTLS). */
    public static SslContext forNodes(NodeTls tls) {
        return new ReloadingSslContext(() -> jdk(tls.forNodes(), false, ClientAuth.REQUIRE, "h2"));
    }

    /** Returns a client context for connections to other nodes. The channel's authority must be the id of the expected node. */
    public static SslContext toNodes(NodeTls tls) {
        return new ReloadingSslContext(() -> jdk(tls.forNodes(), true, ClientAuth.NONE, "h2"));
    }

    /**
     * Returns a client context for a connection to a remote cluster, which trusts only the CAs of {@code context}. The certificate must
     * name {@code server}: for a host with an underscore, gRPC would take the port as part of the name.
     */
    public static SslContext toRemote(SSLContext context, HostPort server) {
        return new ReloadingSslContext(() -> jdk(context, true, ClientAuth.NONE, "h2"), server);
    }

    @Override
    public boolean isClient() {
        return current.get().isClient();
    }

    @Override
    public List<String> cipherSuites() {
        return current.get().cipherSuites();
    }

    @Override
    @SuppressWarnings("deprecation") // deprecated but abstract, and gRPC checks it for "h2"
    public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
        return current.get().applicationProtocolNegotiator();
    }

    @Override
    public SSLSessionContext sessionContext() {
        return current.get().sessionContext();
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator alloc) {
        return current.get().newEngine(alloc);
    }

    @Override
    public SSLEngine newEngine(ByteBufAllocator alloc, String host, int port) {
        return server == null
                ? current.get().newEngine(alloc, host, port)
                : current.get().newEngine(alloc, server.host(), server.port());
    }
}
