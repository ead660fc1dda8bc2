package io.serviceregistry.cli.certs;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;

/** The names and expiry time of a node certificate. */
public record NodeCertificate(NodeSubjectAltNames names, Instant expiresAt) {
    static NodeCertificate of(X509Certificate certificate) throws CertificateException {
        return new NodeCertificate(
                NodeSubjectAltNames.of(certificate), certificate.getNotAfter().toInstant());
    }
}
