package io.serviceregistry.client.internal.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.testkit.UnsignedCertificates;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

/** For a host that the JDK cannot verify, a certificate with fuzzed names is accepted only if it contains that host name. */
class HostNamesFuzzTest {
    private static final String HOST = "registry_n1";
    private static final String N1 = "spiffe://test/node/n1";

    @Test
    void names() throws GeneralSecurityException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine(HOST, 7401);

        ParserFuzzer.bytes(getClass(), UnsignedCertificates.names(HOST, N1), CertificateException.class, names -> {
            check(UnsignedCertificates.with(names), engine);
            assertThat(new String(names, ISO_8859_1)).containsIgnoringCase(HOST);
        });
    }

    @Test
    void rejectsUnreadableNames() throws GeneralSecurityException {
        SSLEngine engine = SSLContext.getDefault().createSSLEngine(HOST, 7401);

        assertThatThrownBy(() -> check(UnsignedCertificates.withUnprintableAddress(N1), engine))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("cannot be read");
    }

    /** Verifies the certificate with itself as the trusted root, so that its signature is not checked. */
    private static void check(X509Certificate certificate, SSLEngine engine)
            throws GeneralSecurityException, IOException {
        ServerCertificateVerifier.of(List.of(certificate), Path.of("ca.pem"))
                .checkServerTrusted(new X509Certificate[] {certificate}, "UNKNOWN", engine);
    }
}
