package io.serviceregistry.node.tls;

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
final class NodeTrust extends X509ExtendedTrustManager {
    private final X509TrustManager roots;
    private final NodeNames names;
    private final Handshakes handshakes;

    NodeTrust(X509TrustManager roots, NodeNames names, Handshakes handshakes) {
        this.roots = roots;
        this.names = names;
        this.handshakes = handshakes;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine) throws CertificateException {
        roots.checkClientTrusted(chain, type);
        requireNode(chain[0], Tls.ANY_NODE);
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
        String wanted = Objects.requireNonNullElse(engine.getPeerHost(), "");
        try {
            roots.checkServerTrusted(chain, type);
            requireNode(chain[0], wanted);
        } catch (CertificateException e) {
            handshakes.failed("to " + (wanted.equals(Tls.ANY_NODE) ? "another node" : wanted), e);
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

    private void requireNode(X509Certificate certificate, String wanted) throws CertificateException {
        if (names.findNode(certificate)
                .filter(node -> wanted.equals(Tls.ANY_NODE) || wanted.equals(node))
                .isEmpty()) {
            throw new CertificateException("the certificate is issued for " + NodeNames.describe(certificate)
                    + " (expected: " + names.uriOf(wanted) + ')');
        }
    }

    private static CertificateException withoutEngine() {
        return new CertificateException("node certificates can be verified only with an SSLEngine");
    }
}
