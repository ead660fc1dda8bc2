package io.serviceregistry.node.net.tls;

import io.netty.handler.ssl.SslContext;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The TLS contexts built from one version of the certificate files.
 *
 * <p>A client that resumes a session presents no certificate, and sessions belong to a context. New files therefore get new contexts, or
 * clients of a removed CA could resume forever. Nodes have a separate context, or a client could resume its session on the peer and Raft
 * ports.
 *
 * @param boringSsl replaces {@code forClients} unless it is null
 */
record NodeTlsContexts(
        SSLContext forNodes,
        SSLContext forClients,
        @Nullable SslContext boringSsl,
        X509TrustManager clientRoots,
        KeyManagerFactory keys,
        CertificateExpiry expiry) {}
