package io.serviceregistry.node.net.tls;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** The identity and expiry time of a client certificate. As in SPIFFE, only a certificate with exactly one URI has an identity. */
public record ClientCertificateIdentity(String name, long expiresAtMillis) {
    /** A valid identity. Only {@code spiffe} URIs match, so that no CA can issue a name that collides with a token or operator name. */
    private static final Pattern NAME = Pattern.compile("spiffe://[A-Za-z0-9._/-]{1,246}");

    private static final String KEY = ClientCertificateIdentity.class.getName();

    /**
     * Returns the client identity of a TLS session, or empty if there is none. The result is cached in the session, because the JDK reports
     * a missing certificate with a costly exception.
     */
    public static Optional<ClientCertificateIdentity> of(SSLSession session) {
        if (session.getValue(KEY) instanceof Optional<?> known) {
            return known.map(ClientCertificateIdentity.class::cast);
        }
        Optional<ClientCertificateIdentity> read = read(session);
        session.putValue(KEY, read);
        return read;
    }

    private static Optional<ClientCertificateIdentity> read(SSLSession session) {
        try {
            X509Certificate leaf = (X509Certificate) session.getPeerCertificates()[0];
            List<String> uris = NodeCertificateNames.uris(leaf);
            return uris.size() == 1 && NAME.matcher(uris.get(0)).matches()
                    ? Optional.of(new ClientCertificateIdentity(
                            uris.get(0), leaf.getNotAfter().toInstant().toEpochMilli()))
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }
}
