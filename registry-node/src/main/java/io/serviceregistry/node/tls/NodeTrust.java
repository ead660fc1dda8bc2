package io.serviceregistry.node.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Trusts the nodes of one cluster and nobody else; a node that dials must find the very node it asked for.
 *
 * <p>The "host" of an engine that dials is a node's id. No host names are compared: the JDK does that only in the checks of its own
 * trust manager that are given an engine, and around one that is not an {@link X509ExtendedTrustManager}. Whether the node is a member
 * at present is not asked: the log of a voter that lags may not know a new member yet.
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
            throw new CertificateException("the certificate names " + NodeNames.describe(certificate) + " (expected: "
                    + names.uriOf(wanted) + ')');
        }
    }

    private static CertificateException withoutEngine() {
        return new CertificateException("nodes meet through engines only");
    }
}
