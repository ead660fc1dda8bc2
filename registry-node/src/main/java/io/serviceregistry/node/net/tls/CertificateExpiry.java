package io.serviceregistry.node.net.tls;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The certificate that expires first among those that a node depends on.
 *
 * <p>CA certificates are included. The JDK ignores the validity of a trusted root, so the nodes keep working when it expires, but OpenSSL
 * and Go reject the chain. Roots that the node does not depend on are excluded, because a file often keeps an old root during a rotation.
 *
 * @param file the file that contains the certificate
 */
record CertificateExpiry(X509Certificate certificate, PemFile file) {
    private static final Comparator<CertificateExpiry> BY_TIME = Comparator.comparing(CertificateExpiry::time);

    /**
     * Returns the earliest expiry among the node's certificate chain, the CAs that issued it, and the client CA if it has a separate file.
     */
    static CertificateExpiry of(TlsFiles files) throws InvalidTlsFileException {
        List<CertificateExpiry> chain = in(files.cert());
        List<CertificateExpiry> issuers =
                Stream.concat(chain.stream(), in(files.nodesCa()).stream()).toList();
        List<CertificateExpiry> limits = new ArrayList<>(chain);
        limits.add(chain.get(0).limitedBy(issuers));
        // Any root in the file can sign client certificates, so the file is usable until the last one expires.
        limits.add(in(files.ca()).stream().max(BY_TIME).orElseThrow());
        return limits.stream().min(BY_TIME).orElseThrow();
    }

    Instant time() {
        return certificate.getNotAfter().toInstant();
    }

    /**
     * Returns the earliest expiry on the longest-lived path from this certificate to a root. A CA that was renewed with the same key, or
     * cross-signed, has several paths.
     */
    private CertificateExpiry limitedBy(List<CertificateExpiry> candidates) {
        if (isSignedBy(this)) {
            return this;
        }
        List<CertificateExpiry> others = candidates.stream()
                .filter(other -> !other.certificate.equals(certificate))
                .toList();
        return others.stream()
                .filter(this::isSignedBy)
                .map(issuer -> issuer.limitedBy(others))
                .max(BY_TIME)
                .filter(issuer -> issuer.time().isBefore(time()))
                .orElse(this);
    }

    private boolean isSignedBy(CertificateExpiry issuer) {
        if (!certificate.getIssuerX500Principal().equals(issuer.certificate.getSubjectX500Principal())) {
            return false;
        }
        try {
            certificate.verify(issuer.certificate.getPublicKey());
            return true;
        } catch (GeneralSecurityException e) {
            return false; // another CA with the same name
        }
    }

    private static List<CertificateExpiry> in(PemFile file) throws InvalidTlsFileException {
        return file.certificates().stream()
                .map(each -> new CertificateExpiry(each, file))
                .toList();
    }
}
