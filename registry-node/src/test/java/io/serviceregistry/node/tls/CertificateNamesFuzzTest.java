package io.serviceregistry.node.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.Fuzz;
import io.serviceregistry.node.testkit.Fuzz.NoRefusal;
import io.serviceregistry.node.testkit.UnsignedCertificates;
import java.lang.reflect.Proxy;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.Test;

/** Tests that a certificate with arbitrary subject alternative names yields either its single URI as the identity, or no identity. */
class CertificateNamesFuzzTest {
    private static final String N1 = "spiffe://test/node/n1";
    private static final NodeNames NODES = new NodeNames("test");

    @Test
    void theGoodOneNamesItsNode() throws CertificateException {
        X509Certificate certificate = UnsignedCertificates.with(UnsignedCertificates.names("localhost", N1));

        assertThat(NODES.findNode(certificate)).contains("n1");
        assertThat(ClientCertificate.of(showing(certificate)).map(ClientCertificate::name))
                .contains(N1);
    }

    @Test
    void namesThatCannotBeReadNameNobody() throws CertificateException {
        assertThat(NODES.findNode(UnsignedCertificates.withUnprintableAddress(N1)))
                .isEmpty();
        assertThat(ClientCertificate.of(
                        showing(UnsignedCertificates.withUnprintableAddress("spiffe://test/workload/pay"))))
                .isEmpty();
    }

    @Test
    void uris() {
        Fuzz.text(getClass(), N1, NoRefusal.class, uri -> check(UnsignedCertificates.names("localhost", uri)));
    }

    @Test
    void theirEncoding() {
        Fuzz.bytes(
                getClass(),
                UnsignedCertificates.names("localhost", N1),
                NoRefusal.class,
                CertificateNamesFuzzTest::check);
    }

    private static void check(byte[] names) throws CertificateException {
        X509Certificate certificate = UnsignedCertificates.with(names);
        String written = new String(names, ISO_8859_1);

        NODES.findNode(certificate).ifPresent(id -> {
            assertThat(id).matches("[\\w.-]{1,64}");
            assertThat(written).contains(NODES.uriOf(id));
        });
        ClientCertificate.of(showing(certificate)).ifPresent(client -> {
            assertThat(client.name()).matches("spiffe://[!-~&&[^*]]{1,246}");
            assertThat(written).contains(client.name());
        });
        assertThat(NodeNames.describe(certificate)).hasLineCount(1).hasSizeLessThan(1_000);
    }

    /** Returns a stub TLS session with the given peer certificate, which caches no values. */
    private static SSLSession showing(X509Certificate certificate) {
        return (SSLSession) Proxy.newProxyInstance(
                CertificateNamesFuzzTest.class.getClassLoader(),
                new Class<?>[] {SSLSession.class},
                (session, method, arguments) ->
                        method.getName().equals("getPeerCertificates") ? new Certificate[] {certificate} : null);
    }
}
