package io.serviceregistry.node.net.tls;

import io.serviceregistry.node.config.cluster.ReplicaId;
import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * A trust manager that accepts only the nodes of one cluster. For an outgoing connection, the certificate must belong to the expected node.
 *
 * <p>The peer host of a client engine is a node id. Host names are not verified: the JDK does that only in the {@code SSLEngine} overloads
 * of its own trust manager, and when it wraps a trust manager that is not an {@link X509ExtendedTrustManager}. Current membership is not
 * checked, because a lagging voter may not know a new member yet.
 */
final class NodeTrustVerifier extends X509ExtendedTrustManager {
    private final X509TrustManager roots;
    private final NodeCertificateNames names;
    private final TlsHandshakeMonitor handshakes;

    NodeTrustVerifier(X509TrustManager roots, NodeCertificateNames names, TlsHandshakeMonitor handshakes) {
        this.roots = roots;
        this.names = names;
        this.handshakes = handshakes;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        roots.checkClientTrusted(chain, type);
        if (!names.isIssuedTo(chain[0], ReplicaId.PREFIX)) {
            requireNode(chain[0], NodeTls.ANY_NODE);
        }
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        String expectedNode = Objects.requireNonNullElse(engine.getPeerHost(), "");
        try {
            roots.checkServerTrusted(chain, type);
            requireNode(chain[0], expectedNode);
        } catch (CertificateException e) {
            handshakes.failed("to " + (expectedNode.equals(NodeTls.ANY_NODE) ? "another node" : expectedNode), e);
            throw e;
        }
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
        throw withoutEngine();
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return roots.getAcceptedIssuers();
    }

    private void requireNode(X509Certificate certificate, String expectedNode) throws CertificateException {
        if (names.findNode(certificate)
                .filter(node -> expectedNode.equals(NodeTls.ANY_NODE) || expectedNode.equals(node))
                .isEmpty()) {
            throw new CertificateException("the certificate is issued for " + NodeCertificateNames.describe(certificate)
                    + " (expected: " + names.uriOf(expectedNode) + ')');
        }
    }

    private static CertificateException withoutEngine() {
        return new CertificateException("node certificates can be verified only with an SSLEngine");
    }
}
