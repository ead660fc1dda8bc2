package io.serviceregistry.node.raft.transport;

import io.serviceregistry.node.net.tls.NodeTls;
import java.util.List;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;
import org.apache.ratis.thirdparty.io.netty.buffer.ByteBufAllocator;
import org.apache.ratis.thirdparty.io.netty.handler.codec.http2.Http2SecurityUtil;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolConfig;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.ClientAuth;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.JdkSslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SslContext;
import org.apache.ratis.thirdparty.io.netty.handler.ssl.SupportedCipherSuiteFilter;

/**
 * An SSL context for Raft connections that always uses the current certificates, whereas Ratis' own settings keep those from startup.
 * Duplicates {@code net.listener.ReloadingSslContext}, because Ratis shades its own Netty.
 */
public final class RaftSslContext extends SslContext {
    private final Supplier<SslContext> current;

    private RaftSslContext(NodeTls tls, boolean client) {
        this.current = () -> new JdkSslContext(
                tls.forNodes(),
                client,
                Http2SecurityUtil.CIPHERS,
                SupportedCipherSuiteFilter.INSTANCE,
                new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        "h2"),
                ClientAuth.REQUIRE,
                NodeTls.VERSIONS.toArray(String[]::new),
                false);
    }

    static SslContext forServerSide(NodeTls tls) {
        return new RaftSslContext(tls, false);
    }

    /** Returns the client context. The peer host of its engines is the member id ({@link MemberNameResolver#getServiceAuthority}). */
    public static SslContext forClientSide(NodeTls tls) {
        return new RaftSslContext(tls, true);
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
    public org.apache.ratis.thirdparty.io.netty.handler.ssl.ApplicationProtocolNegotiator
            applicationProtocolNegotiator() {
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
        return current.get().newEngine(alloc, host, port);
    }
}
