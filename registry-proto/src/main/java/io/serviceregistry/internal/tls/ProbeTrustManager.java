package io.serviceregistry.internal.tls;

import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * Verifies the certificate of a service that a health check probes. Thread-safe.
 *
 * <p>The JDK ignores the dates of a certificate that is in the trust store, be it a CA or the self-signed certificate of the server. Callers
 * that use Go or OpenSSL reject it once it has expired, so the check must fail too.
 */
public final class ProbeTrustManager extends ServerTrustManager {
    /** Creates a trust manager for these roots, or for the JVM's trust store if they are null. */
    public ProbeTrustManager(@Nullable Collection<? extends Certificate> roots) throws GeneralSecurityException {
        super(roots);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        super.checkServerTrusted(chain, authType, engine);
        chain[0].checkValidity();
        // One valid root is enough: a renewed CA may be listed beside its predecessor, and a chain may be cross-signed.
        List<X509Certificate> roots = Stream.of(getAcceptedIssuers())
                .filter(root -> Stream.of(chain).anyMatch(each -> isOrNames(each, root)))
                .toList();
        if (!roots.isEmpty() && roots.stream().noneMatch(ProbeTrustManager::isValidNow)) {
            throw new CertificateExpiredException("the trusted root has expired, or is not valid yet");
        }
    }

    private static boolean isOrNames(X509Certificate certificate, X509Certificate root) {
        return certificate.equals(root) || certificate.getIssuerX500Principal().equals(root.getSubjectX500Principal());
    }

    private static boolean isValidNow(X509Certificate certificate) {
        try {
            certificate.checkValidity();
            return true;
        } catch (CertificateException e) {
            return false;
        }
    }
}
