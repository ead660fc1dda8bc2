package io.serviceregistry.node.health;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.serviceregistry.checks.AddressFilter;
import io.serviceregistry.checks.HealthCheckEngine;
import io.serviceregistry.checks.HttpProbeSpec;
import io.serviceregistry.checks.ProbeGroup;
import io.serviceregistry.checks.ProbeStatus;
import io.serviceregistry.checks.ProbeTarget;
import io.serviceregistry.checks.ProbeTls;
import io.serviceregistry.internal.tls.ClientCertificateAndKey;
import io.serviceregistry.internal.tls.ClientKeyManager;
import io.serviceregistry.internal.tls.ProbeTrustManager;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.TrustManager;
import org.junit.jupiter.api.Test;

/** Tests HTTPS probes with the certificates for which the JDK's defaults differ from those of Go and OpenSSL. */
class ProbeCertificatesTest {
    private static final String EXPIRED = "TLS: the certificate has expired";
    private static final String PASSING = "HTTP 200";

    private final Instant hourAgo = Instant.now().minus(Duration.ofHours(1));

    @Test
    void aTrustedSelfSignedCertificateFailsOnceItHasExpired() throws Exception {
        X509Bundle valid = selfSigned().buildSelfSigned();
        X509Bundle expired = selfSigned().notAfter(hourAgo).buildSelfSigned();

        assertThat(probe(valid, trusting(valid, expired))).isEqualTo(PASSING);
        assertThat(probe(expired, trusting(expired))).startsWith(EXPIRED);
        assertThat(probe(expired, trusting(valid, expired))).startsWith(EXPIRED);
    }

    @Test
    void aValidCertificateFailsOnceItsRootHasExpired() throws Exception {
        TestCertificateAuthority expired = TestCertificateAuthority.expiringAt(hourAgo);
        TestCertificateAuthority renewed = new TestCertificateAuthority();

        assertThat(probe(expired.node("c", "a"), trusting(expired.root()))).startsWith(EXPIRED);
        assertThat(probe(renewed.intermediate().node("c", "a"), trusting(expired.root(), renewed.root())))
                .isEqualTo(PASSING);
    }

    /** During the rotation of a CA, the file of a certificate often ends with a bundle of the old and the new root. */
    @Test
    void aClientCertificateIsPresentedAlthoughItsFileHasOtherCertificates() throws Exception {
        TestCertificateAuthority authority = new TestCertificateAuthority();
        X509Bundle own = authority.node("c", "agent");
        List<X509Certificate> file = List.of(
                own.getCertificate(),
                authority.root().getCertificate(),
                selfSigned().buildSelfSigned().getCertificate());
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(
                authority.node("c", "a").toKeyManagerFactory().getKeyManagers(),
                new TrustManager[] {authority.root().toTrustManager()},
                null);
        HttpsConfigurator requiresCertificate = new HttpsConfigurator(context) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters required = context.getDefaultSSLParameters();
                required.setNeedClientAuth(true);
                parameters.setSSLParameters(required);
            }
        };
        ProbeTls anonymous = trusting(authority.root());
        var certificate = new ClientCertificateAndKey(file, own.getKeyPair().getPrivate());

        assertThat(probe(requiresCertificate, anonymous)).isNotEqualTo(PASSING);
        assertThat(probe(requiresCertificate, anonymous.withCertificate(new ClientKeyManager(certificate))))
                .isEqualTo(PASSING);
    }

    private static CertificateBuilder selfSigned() throws Exception {
        return TestCertificateAuthority.request().setIsCertificateAuthority(true);
    }

    private static ProbeTls trusting(X509Bundle... roots) {
        List<X509Certificate> certificates =
                Stream.of(roots).map(X509Bundle::getCertificate).toList();
        return ProbeTls.verifyingWith(() -> new ProbeTrustManager(certificates));
    }

    private static String probe(X509Bundle certificate, ProbeTls tls) throws Exception {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(certificate.toKeyManagerFactory().getKeyManagers(), null, null);
        return probe(new HttpsConfigurator(context), tls);
    }

    /** Returns the output of a probe of a server that responds with status 200. */
    private static String probe(HttpsConfigurator serverTls, ProbeTls tls) throws Exception {
        HttpsServer server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(serverTls);
        server.createContext("/", exchange -> {
            try (exchange) {
                exchange.sendResponseHeaders(200, -1);
            }
        });
        server.start();
        try (HealthCheckEngine engine = new HealthCheckEngine("checks", AddressFilter.ALLOW_ALL, warning -> {})) {
            var target = new ProbeTarget("127.0.0.1", server.getAddress().getPort(), true, false);
            return engine.once(
                            engine.http(target, HttpProbeSpec.get(""), () -> tls),
                            new ProbeGroup("default", "web"),
                            Duration.ofMinutes(1),
                            ProbeStatus.PASSING)
                    .join()
                    .output();
        } finally {
            server.stop(0);
        }
    }
}
