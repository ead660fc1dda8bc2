package io.serviceregistry.node.net.tls;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.testkit.ParserFuzzer.NeverThrown;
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
    private static final NodeCertificateNames NODES = new NodeCertificateNames("test");

    @Test
    void aValidCertificateIdentifiesItsNode() throws CertificateException {
        X509Certificate certificate = UnsignedCertificates.with(UnsignedCertificates.names("localhost", N1));

        assertThat(NODES.findNode(certificate)).contains("n1");
        assertThat(ClientCertificateIdentity.of(sessionWith(certificate)).map(ClientCertificateIdentity::name))
                .contains(N1);
    }

    @Test
    void unparsableNamesGiveNoIdentity() throws CertificateException {
        assertThat(NODES.findNode(UnsignedCertificates.withUnprintableAddress(N1)))
                .isEmpty();
        assertThat(ClientCertificateIdentity.of(
                        sessionWith(UnsignedCertificates.withUnprintableAddress("spiffe://test/workload/pay"))))
                .isEmpty();
    }

    @Test
    void fuzzUris() {
        ParserFuzzer.text(
                getClass(), N1, NeverThrown.class, uri -> check(UnsignedCertificates.names("localhost", uri)));
    }

    @Test
    void fuzzEncodedNames() {
        ParserFuzzer.bytes(
                getClass(),
                UnsignedCertificates.names("localhost", N1),
                NeverThrown.class,
                CertificateNamesFuzzTest::check);
    }

    private static void check(byte[] names) throws CertificateException {
        X509Certificate certificate = UnsignedCertificates.with(names);
        String written = new String(names, ISO_8859_1);

        NODES.findNode(certificate).ifPresent(id -> {
            assertThat(id).matches("[\\w.-]{1,64}");
            assertThat(written).contains(NODES.uriOf(id));
        });
        ClientCertificateIdentity.of(sessionWith(certificate)).ifPresent(client -> {
            assertThat(client.name()).matches("spiffe://[!-~&&[^*]]{1,246}");
            assertThat(written).contains(client.name());
        });
        assertThat(NodeCertificateNames.describe(certificate)).hasLineCount(1).hasSizeLessThan(1_000);
    }

    /** Returns a stub TLS session with the given peer certificate, which caches no values. */
    private static SSLSession sessionWith(X509Certificate certificate) {
        return (SSLSession) Proxy.newProxyInstance(
                CertificateNamesFuzzTest.class.getClassLoader(),
                new Class<?>[] {SSLSession.class},
                (session, method, arguments) ->
                        method.getName().equals("getPeerCertificates") ? new Certificate[] {certificate} : null);
    }
}
