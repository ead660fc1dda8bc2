package io.serviceregistry.cli.certs;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.testkit.Fuzz;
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
        Fuzz.text(getClass(), N1, CertificateException.class, uri -> NodeNames.of(naming("localhost", uri)));
        Fuzz.text(getClass(), "n1.prod.example", CertificateException.class, host -> NodeNames.of(naming(host, N1)));
        Fuzz.bytes(
                getClass(),
                new NodeNames("test", "n1", List.of("localhost", "127.0.0.1", "::1")).encoded(),
                CertificateException.class,
                names -> NodeNames.of(UnsignedCertificates.with(names)));
    }

    @Test
    void namesOfClients() {
        Fuzz.text(getClass(), PAY, CertificateException.class, uri -> Workload.of(naming("localhost", uri), "pay"));
    }

    @Test
    void namesThatThisProgramWouldNotIssueAreTheCertificatesFault() {
        assertThatThrownBy(() -> NodeNames.of(naming("a..b", N1)))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("a..b");
        assertThatThrownBy(() -> NodeNames.of(naming("localhost", N1 + '!'))).isInstanceOf(CertificateException.class);
        assertThatThrownBy(() -> Workload.of(naming("localhost", PAY.replace("test", "te!st")), "pay"))
                .isInstanceOf(CertificateException.class);
    }

    @Test
    void soAreNamesThatCannotBeRead() {
        assertThatThrownBy(() -> NodeNames.of(UnsignedCertificates.withUnprintableAddress(N1)))
                .isInstanceOf(CertificateException.class)
                .hasMessageContaining("cannot be read");
    }

    @Test
    void files(@TempDir Path directory) throws Exception {
        CertifiedKey ca = Issuance.authority(Instant.now());
        Path file = directory.resolve("file");

        Fuzz.bytes(
                getClass(),
                Pem.of(ca.certificate()),
                CertsException.class,
                bytes -> Pem.certificates(Files.write(file, bytes)));
        Fuzz.bytes(getClass(), Pem.of(ca.key()), CertsException.class, bytes -> Pem.key(Files.write(file, bytes)));
    }

    private static X509Certificate naming(String host, String uri) throws CertificateException {
        return UnsignedCertificates.with(UnsignedCertificates.names(host, uri));
    }
}
