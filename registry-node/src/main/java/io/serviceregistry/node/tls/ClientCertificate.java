package io.serviceregistry.node.tls;

import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/** Whom the certificate of a client names, and until when. As in SPIFFE, a certificate names somebody by exactly one URI. */
public record ClientCertificate(String name, long expiresAtMillis) {
    /** Of this scheme alone: no authority can make a name that reads like that of a token or an operator. */
    private static final Pattern NAME = Pattern.compile("spiffe://[A-Za-z0-9._/-]{1,246}");

    private static final String KEY = ClientCertificate.class.getName();

    /** Read once for each session: the JDK says "no certificate" by an exception with a stack trace. */
    public static Optional<ClientCertificate> of(SSLSession session) {
        if (session.getValue(KEY) instanceof Optional<?> known) {
            return known.map(ClientCertificate.class::cast);
        }
        Optional<ClientCertificate> read = read(session);
        session.putValue(KEY, read);
        return read;
    }

    private static Optional<ClientCertificate> read(SSLSession session) {
        try {
            X509Certificate own = (X509Certificate) session.getPeerCertificates()[0];
            List<String> uris = NodeNames.uris(own);
            return uris.size() == 1 && NAME.matcher(uris.get(0)).matches()
                    ? Optional.of(new ClientCertificate(
                            uris.get(0), own.getNotAfter().toInstant().toEpochMilli()))
                    : Optional.empty();
        } catch (SSLPeerUnverifiedException e) {
            return Optional.empty();
        }
    }
}
