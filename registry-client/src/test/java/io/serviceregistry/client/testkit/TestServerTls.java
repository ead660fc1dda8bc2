package io.serviceregistry.client.testkit;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.pkitesting.X509Bundle;
import javax.net.ssl.SSLException;

/** Creates server TLS contexts for a {@link ScriptedNode}. */
public final class TestServerTls {
    private TestServerTls() {}

    /** Returns a context that presents the given certificate. */
    public static SslContext of(X509Bundle node) throws SSLException {
        return serverBuilder(node).build();
    }

    /** Returns a context that presents the given certificate and requests a client certificate issued by {@code root}. */
    public static SslContext withClientAuth(X509Bundle node, X509Bundle root, ClientAuth mode) throws SSLException {
        return serverBuilder(node)
                .trustManager(root.getCertificate())
                .clientAuth(mode)
                .build();
    }

    private static SslContextBuilder serverBuilder(X509Bundle node) {
        return GrpcSslContexts.configure(
                SslContextBuilder.forServer(node.getKeyPair().getPrivate(), node.getCertificatePath()),
                SslProvider.JDK);
    }
}
