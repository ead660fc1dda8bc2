package io.serviceregistry.cli.certs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.PublicKey;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CertsFolderTest {
    /** A CA issued at this time expires after 2049, so its expiry is encoded as GeneralizedTime instead of UTCTime. */
    private static final Instant NOW = Instant.parse("2045-01-01T00:00:00Z");

    private static final NodeSubjectAltNames N1 =
            new NodeSubjectAltNames("prod_1", "n1", List.of("Registry_n1", "10.0.0.1", "[::1]"));

    private CertsFolder certs;

    @BeforeEach
    void init(@TempDir Path folder) {
        certs = new CertsFolder(folder.resolve("certs"));
        certs.init(List.of(N1), NOW);
    }

    @Test
    void nodeCertificateHasItsNamesBothUsagesAndNinetyDaysValidity() throws Exception {
        X509Certificate node = verified();
        assertThat(node.getSubjectAlternativeNames())
                .map(name -> name.get(1).toString())
                .containsExactly("spiffe://prod_1/node/n1", "registry_n1", "10.0.0.1", "0:0:0:0:0:0:0:1");
        assertThat(node.getExtendedKeyUsage()).containsExactly("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
        assertThat(node.getBasicConstraints()).isNegative();
        assertThat(node.getNotBefore().toInstant()).isEqualTo(NOW.minus(Duration.ofDays(1)));
        assertThat(node.getNotAfter().toInstant()).isEqualTo(NOW.plus(Duration.ofDays(90)));
    }

    @Test
    void theReplicasCertificateKeepsItsIdentityInARenewal() throws Exception {
        certs.issue(List.of(NodeSubjectAltNames.ofReplicas("prod_1", List.of("balancer"))), NOW);
        certs.issue(List.of(certs.read("replica").names().inCluster("copy")), NOW);

        X509Certificate shared =
                PemCodec.certificates(certs.certificateOf("replica")).get(0);
        assertThat(shared.getSubjectAlternativeNames())
                .map(name -> name.get(1).toString())
                .containsExactly("spiffe://copy/replica", "balancer");
        assertThat(shared.getExtendedKeyUsage()).isEqualTo(verified().getExtendedKeyUsage());
    }

    @Test
    void aVoterNamedReplicaStaysAVoter() {
        certs.issue(List.of(new NodeSubjectAltNames("prod_1", "replica", List.of("h"))), NOW);
        assertThat(certs.read("replica").names().forReplicas()).isFalse();
    }

    @Test
    void keysAreReadableOnlyByTheirOwner() throws Exception {
        for (Path key : List.of(certs.caKey(), certs.keyOf("n1"))) {
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(key)))
                    .isEqualTo("rw-------");
        }
    }

    @Test
    void aCaIsNeverReplaced() throws Exception {
        String key = Files.readString(certs.caKey());
        assertThatThrownBy(() -> certs.init(List.of(new NodeSubjectAltNames("c", "n2", List.of("h"))), NOW))
                .hasMessageContaining("already has a CA");
        assertThat(certs.caKey()).hasContent(key);
    }

    @Test
    void renewalKeepsTheNamesAndChangesTheKey() throws Exception {
        PublicKey before = verified().getPublicKey();
        certs.issue(List.of(certs.read("n1").names()), NOW);
        assertThat(verified().getPublicKey()).isNotEqualTo(before);
        assertThat(certs.hasValidFiles(N1, NOW)).isTrue();
    }

    @Test
    void aRenewalThatFailsHalfWayChangesNothing() throws Exception {
        X509Certificate before = verified();
        Files.createFile(certs.root().resolve("n2"));
        assertThatThrownBy(() -> certs.issue(List.of(N1, new NodeSubjectAltNames("c", "n2", List.of("h"))), NOW))
                .hasMessageContaining("is not a directory");
        assertThat(verified()).isEqualTo(before);
        assertThat(certs.root().resolve("n1")).isDirectoryNotContaining("glob:**.unfinished");
    }

    @Test
    void signsWithTheRootThatMatchesTheCaKey(@TempDir Path elsewhere) throws Exception {
        CertsFolder other = new CertsFolder(elsewhere);
        other.init(List.of(), NOW);
        Files.writeString(certs.roots(), Files.readString(other.roots()) + Files.readString(certs.roots()));
        certs.issue(List.of(N1), NOW);
        assertThat(verified().getIssuerX500Principal())
                .isEqualTo(PemCodec.certificates(certs.roots()).get(1).getSubjectX500Principal());
    }

    @Test
    void noCertificateOutlivesItsCa() {
        Instant end = Instant.parse("2055-01-02T00:00:00Z");
        assertThat(certs.issue(List.of(N1), end.minusSeconds(1)).get(0).expiresAt())
                .isEqualTo(end);
        assertThatThrownBy(() -> certs.issue(List.of(N1), end)).hasMessageContaining("the CA expired");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "n1:7401", "10.0.0.256", "https://n1", "a b", "a..b"})
    void rejectsInvalidHosts(String host) {
        assertThatThrownBy(() -> new NodeSubjectAltNames("c", "n1", List.of(host)))
                .hasMessageStartingWith("host: ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"..", "a/b", "ca.key", "n1"})
    void rejectsNodeIdsThatAreNotUniqueFolderNames(String id) {
        assertThatThrownBy(() -> certs.issue(List.of(N1, new NodeSubjectAltNames("c", id, List.of("h"))), NOW))
                .hasMessageStartingWith("node id: ");
    }

    private X509Certificate verified() throws Exception {
        List<X509Certificate> chain = PemCodec.certificates(certs.certificateOf("n1"));
        PKIXParameters trust = new PKIXParameters(Set.of(
                new TrustAnchor(PemCodec.certificates(certs.rootsOf("n1")).get(0), null)));
        trust.setRevocationEnabled(false);
        trust.setDate(Date.from(NOW));
        CertPathValidator.getInstance("PKIX")
                .validate(CertificateFactory.getInstance("X.509").generateCertPath(chain), trust);
        return chain.get(0);
    }
}
