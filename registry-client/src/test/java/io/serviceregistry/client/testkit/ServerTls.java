package io.serviceregistry.client.testkit;

import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.pkitesting.X509Bundle;
import javax.net.ssl.SSLException;

/** What a {@link ScriptedNode} needs to speak TLS. */
public final class ServerTls {
    private ServerTls() {}

    /** With this certificate. */
    public static SslContext of(X509Bundle node) throws SSLException {
        return showing(node).build();
    }

    /** With this certificate, and asking clients for one that {@code root} has issued. */
    public static SslContext askingClients(X509Bundle node, X509Bundle root, ClientAuth asked) throws SSLException {
        return showing(node)
                .trustManager(root.getCertificate())
                .clientAuth(asked)
                .build();
    }

    private static SslContextBuilder showing(X509Bundle node) {
        return GrpcSslContexts.configure(
                SslContextBuilder.forServer(node.getKeyPair().getPrivate(), node.getCertificatePath()),
                SslProvider.JDK);
    }
}
