package io.serviceregistry.cli.certs;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.testkit.UnsignedCertificates;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verifies that any certificate or key file is either parsed or rejected with a user-facing error. */
class CertsFuzzTest {
    private static final String N1 = "spiffe://test/node/n1";
    private static final String PAY = "spiffe://test/workload/pay";

    @Test
    void namesOfNodes() {
        ParserFuzzer.text(
                getClass(),
                N1,
                CertificateException.class,
                uri -> NodeSubjectAltNames.of(certificateFor("localhost", uri)));
        ParserFuzzer.text(
                getClass(),
                "n1.prod.example",
                CertificateException.class,
                host -> NodeSubjectAltNames.of(certificateFor(host, N1)));
        ParserFuzzer.bytes(
                getClass(),
                new NodeSubjectAltNames("test", "n1", List.of("localhost", "127.0.0.1", "::1")).encoded(),
                CertificateException.class,
                names -> NodeSubjectAltNames.of(UnsignedCertificates.with(names)));
    }

    @Test
    void namesOfClients() {
        ParserFuzzer.text(
                getClass(),
                PAY,
                CertificateException.class,
                uri -> WorkloadIdentity.of(certificateFor("localhost", uri), "pay"));
    }

    @Test
    void invalidNamesCauseACertificateException() {
        assertThatThrownBy(() -> NodeSubjectAltNames.of(certificateFor("a..b", N1)))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("a..b");
        assertThatThrownBy(() -> NodeSubjectAltNames.of(certificateFor("localhost", N1 + '!')))
                .isInstanceOf(CertificateException.class);
        assertThatThrownBy(() -> WorkloadIdentity.of(certificateFor("localhost", PAY.replace("test", "te!st")), "pay"))
                .isInstanceOf(CertificateException.class);
    }

    @Test
    void unreadableNamesCauseACertificateException() {
        assertThatThrownBy(() -> NodeSubjectAltNames.of(UnsignedCertificates.withUnprintableAddress(N1)))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("cannot be read");
    }

    @Test
    void files(@TempDir Path directory) throws Exception {
        CertifiedKey ca = CertificateIssuer.authority(Instant.now());
        Path file = directory.resolve("file");

        ParserFuzzer.bytes(
                getClass(),
                PemCodec.of(ca.certificate()),
                CertsException.class,
                bytes -> PemCodec.certificates(Files.write(file, bytes)));
        ParserFuzzer.bytes(
                getClass(),
                PemCodec.of(ca.key()),
                CertsException.class,
                bytes -> PemCodec.key(Files.write(file, bytes)));
    }

    private static X509Certificate certificateFor(String host, String uri) throws CertificateException {
        return UnsignedCertificates.with(UnsignedCertificates.names(host, uri));
    }
}
