package io.serviceregistry.client.internal.tls;

import io.serviceregistry.internal.tls.ServerTrustManager;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/** Verifies a node's certificate, and gives readable reasons for a rejection. */
final class ServerCertificateVerifier extends ServerTrustManager {
    private final String source;

    private ServerCertificateVerifier(@Nullable List<X509Certificate> roots, String source)
            throws GeneralSecurityException {
        super(roots);
        this.source = source;
    }

    static ServerCertificateVerifier ofJvm() throws GeneralSecurityException {
        return new ServerCertificateVerifier(null, "the JVM");
    }

    static ServerCertificateVerifier of(List<X509Certificate> roots, Path file) throws GeneralSecurityException {
        return new ServerCertificateVerifier(roots, file.toString());
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        try {
            super.checkServerTrusted(chain, authType, engine);
        } catch (CertificateException e) {
            explainInvalidChain(chain, authType);
            // Only a host mismatch is a plain CertificateException. Chain errors are subclasses, even those caused by
            // this handshake's algorithm constraints.
            throw e.getClass() == CertificateException.class ? wrongHost(chain[0], engine.getPeerHost(), e) : e;
        }
    }

    private void explainInvalidChain(X509Certificate[] chain, String authType) throws CertificateException {
        try {
            checkChain(chain, authType);
        } catch (CertificateException e) {
            for (X509Certificate certificate : chain) {
                checkDates(certificate);
            }
            throw new CertificateException(
                    "the node's certificate is not trusted by the roots of " + source + "; its issuer is "
                            + chain[0].getIssuerX500Principal() + detail(e),
                    e);
        }
    }

    /** Returns the JDK's reason for a rejection, or an empty string in the usual case that no trusted root was found. */
    private static String detail(CertificateException rejection) {
        Throwable reason = Objects.requireNonNullElse(rejection.getCause(), rejection);
        return reason instanceof CertPathBuilderException ? "" : " (" + reason.getMessage() + ')';
    }

    private static void checkDates(X509Certificate certificate) throws CertificateException {
        try {
            certificate.checkValidity();
        } catch (CertificateExpiredException e) {
            throw new CertificateException(
                    "the node's certificate expired at "
                            + certificate.getNotAfter().toInstant(),
                    e);
        } catch (CertificateNotYetValidException e) {
            throw new CertificateException(
                    "the node's certificate is not valid before "
                            + certificate.getNotBefore().toInstant() + ": is this machine's clock right?",
                    e);
        }
    }

    private static CertificateException wrongHost(X509Certificate certificate, String host, Throwable cause)
            throws CertificateException {
        List<String> hosts = hostsOf(certificate);
        return new CertificateException(
                "the node's certificate is not for the host " + host + "; it names "
                        + (hosts.isEmpty() ? "none" : String.join(", ", hosts)),
                cause);
    }
}
