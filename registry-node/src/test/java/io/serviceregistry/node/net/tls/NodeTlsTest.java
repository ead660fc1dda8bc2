package io.serviceregistry.node.net.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.testkit.InputMutator;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Tests which certificate files a node accepts at startup and on reload, and how it reports invalid ones. */
class NodeTlsTest {
    private static final String N1 = "spiffe://test/node/n1";

    private final ManualClock clock = new ManualClock();
    private final Logger logger = (Logger) LoggerFactory.getLogger(NodeTls.class.getPackageName());
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private TestCertificateAuthority authority;
    private NodeTlsFiles files;

    @BeforeEach
    void issue(@TempDir Path directory) throws Exception {
        authority = new TestCertificateAuthority();
        files = NodeTlsFiles.issued(directory, authority, "test", "n1");
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void stopListening() {
        logger.detachAppender(log);
    }

    @ParameterizedTest
    @CsvSource({
        "ecp256, EC PRIVATE KEY",
        "ecp384, EC PRIVATE KEY",
        "rsa2048, RSA PRIVATE KEY",
        "rsa2048, PRIVATE KEY",
        "ed25519, PRIVATE KEY"
    })
    void keysAreReadInAllUsualForms(CertificateBuilder.Algorithm algorithm, String label) throws Exception {
        X509Bundle own = authority.issue(TestCertificateAuthority.request(N1).algorithm(algorithm));
        byte[] pkcs8 = own.getKeyPair().getPrivate().getEncoded();
        files.use(own);
        Files.writeString(
                files.key(),
                pem(
                        label,
                        label.equals("PRIVATE KEY")
                                ? pkcs8
                                : PrivateKeyInfo.getInstance(pkcs8)
                                        .getPrivateKey()
                                        .getOctets()));

        assertThat(open().status().expiresAtMillis()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16", "UTF-16LE", "ISO-8859-1"})
    void aFileInAnotherEncodingIsRejected(Charset charset) throws Exception {
        Files.writeString(
                files.ca(), "friendlyName: Müller\n" + authority.root().getCertificatePEM(), charset);

        assertRejected("tls.ca: " + files.ca(), "line 1 is not UTF-8");
    }

    @Test
    void readsKeyAndChainFromOneFileOfAWindowsEditor() throws Exception {
        X509Bundle own = authority.intermediate().node("test", "n1");
        String text = ("\uFEFFBag Attributes: Müller\n" + own.getPrivateKeyPEM() + "\n# chain\n"
                        + own.getCertificatePathPEM())
                .replace("\n", " \r\n  ");
        Files.writeString(files.cert(), text);
        Files.writeString(files.key(), text);

        assertThat(open().status().expiresAtMillis()).isPositive();
    }

    @Test
    void commentsEscapedLineBreaksAndAReversedChainAreRead() throws Exception {
        TestCertificateAuthority intermediate = authority.intermediate();
        X509Bundle own = intermediate.node("test", "n1");
        Files.writeString(
                files.cert(),
                "friendlyName: M\u00fcller\n" + intermediate.root().getCertificatePEM() + own.getCertificatePEM());
        Files.writeString(
                files.key(), own.getPrivateKeyPEM().replace("\r", "\\r").replace("\n", "\\n"));

        assertThat(open().status().expiresAtMillis()).isPositive();
    }

    @Test
    void anUnsupportedKeyTypeIsNamed() throws Exception {
        files.use(authority.node("test", "n1"));
        Files.writeString(
                files.cert(),
                authority
                        .issue(TestCertificateAuthority.request(N1)
                                .publicKey(KeyPairGenerator.getInstance("X25519")
                                        .generateKeyPair()
                                        .getPublic()))
                        .getCertificatePEM());

        assertRejected("tls.cert: ", "has a key of the unsupported type XDH");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spiffe://test/node/n2",
                "spiffe://test/node/n10",
                "spiffe://test/node/n1/x",
                "spiffe://test/node/N1",
                "spiffe://test2/node/n1",
                "spiffe://test/workload/n1",
                N1 + " spiffe://test/node/n2"
            })
    void aNodeDoesNotStartWithAnotherNodesCertificate(String uris) throws Exception {
        files.use(authority.issue(TestCertificateAuthority.request(uris.split(" ", -1))));

        assertRejected("tls.cert: " + files.cert() + " is issued for ", "exactly one URI, " + N1);
    }

    @Test
    void rejectsAtStartupACertificateThatPeersWouldReject() throws Exception {
        files.use(new TestCertificateAuthority().node("test", "n1"));
        assertRejected("is not trusted", "a root in tls.ca");

        files.use(authority.issue(
                TestCertificateAuthority.request(N1).notAfter(Instant.now().minusSeconds(60))));
        assertRejected("is valid from ", "this machine's clock");

        files.use(authority.issue(
                new CertificateBuilder().subject("CN=n1").addSanUriName(N1).addExtendedKeyUsageServerAuth()));
        assertRejected("is not trusted", "TLS client authentication");
    }

    @Test
    void reportsAnEncryptedKeyAndABinaryFile() throws Exception {
        Files.writeString(files.key(), pem("ENCRYPTED PRIVATE KEY", new byte[9]));
        assertRejected("tls.key: ", "is encrypted");

        Files.write(files.ca(), authority.root().getCertificate().getEncoded());
        assertRejected("tls.ca: ", "DER");
    }

    @Test
    void theClientCaIsNotTrustedForNodesIfANodeCaIsSet() throws Exception {
        Path others = NodeTlsFiles.issued(files.directory(), new TestCertificateAuthority(), "test", "n2")
                .ca();
        NodeConfig config = files.config(NodeTlsMode.REQUIRED, Map.of("REGISTRY_TLS_NODES_CA", others.toString()));

        assertThatThrownBy(() -> new NodeTls(config, clock)).hasMessageContaining("a root in tls.nodes-ca");
    }

    @Test
    void reloadsACertificateRenewedWithTheSameKey() throws Exception {
        X509Bundle first = authority.node("test", "n1");
        files.use(first);
        NodeTls tls = open();
        Instant end = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 3_600);
        Files.writeString(
                files.cert(),
                authority
                        .issue(TestCertificateAuthority.request(N1)
                                .publicKey(first.getKeyPair().getPublic())
                                .notAfter(end))
                        .getCertificatePEM());

        tls.reload();

        assertThat(tls.status().expiresAtMillis()).isEqualTo(end.toEpochMilli());
    }

    @Test
    void warnsDailyBeforeTheCaExpiresAndAgainWhenItHas() throws Exception {
        Instant expiry = inDays(20);
        useChainBelow(TestCertificateAuthority.expiringAt(expiry));
        clock.advance(
                Duration.ofMillis(expiry.toEpochMilli() - clock.wallMillis()).minusDays(15));
        NodeTls tls = open();
        assertThat(tls.status().expiresAtMillis()).isEqualTo(expiry.toEpochMilli());
        assertThat(lines()).isEmpty();

        for (int days : new int[] {2, 1, 13}) {
            clock.advance(Duration.ofDays(days));
            reloadTwice(tls);
        }

        String ca = "The CA certificate \"CN=authority\" (tls.ca: " + files.ca() + ") ";
        assertThat(lines())
                .satisfiesExactly(
                        line -> assertThat(line).startsWith(ca + "expires at " + expiry),
                        line -> assertThat(line).startsWith(ca + "expires at " + expiry),
                        line -> assertThat(line).startsWith(ca + "expired at " + expiry));
    }

    @Test
    void anOldRootThatTheNodeNoLongerUsesDoesNotCount() throws Exception {
        TestCertificateAuthority current = TestCertificateAuthority.expiringAt(inDays(20));
        useChainBelow(current);
        files.trust(TestCertificateAuthority.expiringAt(inDays(1)), current, new TestCertificateAuthority());

        assertThat(open().status().expiresAtMillis())
                .isEqualTo(current.root()
                        .getCertificate()
                        .getNotAfter()
                        .toInstant()
                        .toEpochMilli());
    }

    @Test
    void aRootThatIsRenewedWithTheSameKeyCountsWithItsLaterExpiry() throws Exception {
        TestCertificateAuthority old = TestCertificateAuthority.expiringAt(inDays(1));
        useChainBelow(old);
        Instant expiry = inDays(20);
        X509Bundle renewed = old.issue(new CertificateBuilder()
                .subject("CN=authority")
                .setIsCertificateAuthority(true)
                .publicKey(old.root().getKeyPair().getPublic())
                .notAfter(expiry));
        Files.writeString(files.ca(), old.root().getCertificatePEM() + renewed.getCertificatePEM());

        assertThat(open().status().expiresAtMillis()).isEqualTo(expiry.toEpochMilli());
    }

    @Test
    void aSeparateCaOfClientsCounts() throws Exception {
        Instant expiry = inDays(2);
        Path clients = NodeTlsFiles.issued(files.directory(), TestCertificateAuthority.expiringAt(expiry), "test", "n2")
                .ca();
        NodeConfig config = files.config(
                NodeTlsMode.REQUIRED,
                Map.of("REGISTRY_TLS_NODES_CA", files.ca().toString(), "REGISTRY_TLS_CA", clients.toString()));

        assertThat(new NodeTls(config, clock).status().expiresAtMillis()).isEqualTo(expiry.toEpochMilli());
    }

    @Test
    void invalidFilesKeepThePreviousCertificateAndAreLoggedOnce() throws Exception {
        NodeTls tls = open();
        SSLContext previous = tls.forNodes();
        X509Bundle next = authority.node("test", "n1");

        Files.writeString(files.cert(), next.getCertificatePEM());
        reloadTwice(tls);
        Files.writeString(files.cert(), next.getCertificatePEM().substring(0, 200));
        reloadTwice(tls);
        Files.delete(files.cert());
        reloadTwice(tls);

        assertThat(tls.forNodes()).isSameAs(previous);
        assertThat(lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("does not match the first certificate"),
                        line -> assertThat(line).contains("is truncated"),
                        line -> assertThat(line).contains("does not exist"));
        files.use(next);
        tls.reload();
        assertThat(tls.forNodes()).isNotSameAs(previous);
    }

    @Test
    void dropsSessionsAtTheMaximumConnectionAge() throws Exception {
        NodeTls tls = open();
        SSLContext previous = tls.forClients();
        clock.advance(Duration.ofMinutes(59));
        tls.reload();
        assertThat(tls.forClients()).isSameAs(previous);

        clock.advance(Duration.ofMinutes(1));
        tls.reload();
        assertThat(tls.forClients()).isNotSameAs(previous);
    }

    @Test
    void countsEveryFailedHandshakeAndRateLimitsTheLog() throws Exception {
        TlsHandshakeMonitor handshakes = open().handshakes();
        for (int second = 0; second < 20; second++) {
            handshakes.failed("from there", new SSLException("two\nlines".repeat(1_000)));
            clock.advance(Duration.ofSeconds(1));
        }

        assertThat(handshakes.failures()).isEqualTo(20);
        assertThat(lines())
                .hasSize(2)
                .allSatisfy(line -> assertThat(line).hasLineCount(1).hasSizeLessThan(1_000));
    }

    @ParameterizedTest
    @CsvSource({"OFF, 127.0.0.1, false", "OFF, 0.0.0.0, true", "PREFER, ::, true", "REQUIRED, 0.0.0.0, false"})
    void reportsWhetherPlaintextIsReachableBeyondLoopback(NodeTlsMode mode, String host, boolean reached)
            throws Exception {
        NodeTls tls = new NodeTls(files.config(mode, Map.of("REGISTRY_NODE_BIND_HOST", host)), clock);

        assertThat(tls.status().plaintextBeyondLoopback()).isEqualTo(reached);
    }

    @Test
    void warnsIfTheCertificateLacksAClientHost() throws Exception {
        files.use(authority.issue(TestCertificateAuthority.request(N1).addSanIpAddress("127.0.0.5")));
        Map<String, String> members =
                Map.of("REGISTRY_CLUSTER_MEMBERS", "n1=localhost:1,127.0.0.9:2,127.0.0.9:3,127.0.0.5:4");
        NodeTls tls = new NodeTls(files.config(NodeTlsMode.REQUIRED, members), clock);
        assertThat(lines()).noneMatch(line -> line.contains("does not name"));

        files.use(authority.node("test", "n1"));
        reloadTwice(tls);
        assertThat(lines())
                .filteredOn(line -> line.contains("does not name"))
                .singleElement()
                .asString()
                .contains("127.0.0.5");
    }

    @Test
    void aWildcardMatchesOneLabel() {
        assertThat(List.of("N1.prod.example.", "prod.example", "a.n1.prod.example"))
                .filteredOn(host -> NodeCertificateNames.matchesDnsName("*.prod.example", host))
                .containsExactly("N1.prod.example.");
    }

    @Test
    void rejectsOnAsAMode() {
        assertThatThrownBy(() -> files.config(NodeTlsMode.OFF, Map.of("REGISTRY_TLS_MODE", "on")))
                .hasMessageContaining("off, accept, prefer or required");
    }

    @Test
    void doesNotPrintAKeyThatIsConfiguredInsteadOfItsPath() throws IOException {
        String key = Files.readString(files.key());

        assertThatThrownBy(() -> files.config(NodeTlsMode.REQUIRED, Map.of("REGISTRY_TLS_KEY", key)))
                .hasMessage("tls.key contains PEM data (expected: the path of a PEM file), from REGISTRY_TLS_KEY");
    }

    /** An exception thrown by a reload would terminate the node. */
    @Test
    void aCorruptFileNeitherThrowsNorLogsTheKey() throws Exception {
        NodeTls tls = open();
        String secret = Files.readAllLines(files.key()).get(1);
        byte[] der = authority.node("test", "n1").getCertificate().getEncoded();
        SeededProperty.check(NodeTlsTest.class, 60, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            Path file = List.of(files.cert(), files.key(), files.ca()).get(random.nextInt(3));
            try {
                String good = Files.readString(file);
                Files.writeString(
                        file,
                        random.nextBoolean()
                                ? InputMutator.of(good, random)
                                : pem("CERTIFICATE", InputMutator.of(der, random)));
                tls.reload();
                Files.writeString(file, good);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        assertThat(lines()).noneMatch(line -> line.contains(secret) || line.contains("\n"));
    }

    /** The certificate file contains the leaf and an intermediate CA, but not the root. */
    private void useChainBelow(TestCertificateAuthority root) throws Exception {
        TestCertificateAuthority intermediate = root.intermediate();
        X509Bundle own = intermediate.node("test", "n1");
        files.use(own);
        Files.writeString(
                files.cert(), own.getCertificatePEM() + intermediate.root().getCertificatePEM());
        files.trust(root);
    }

    private static Instant inDays(int days) {
        return Instant.now().plus(Duration.ofDays(days)).truncatedTo(ChronoUnit.SECONDS);
    }

    private NodeTls open() throws StartException {
        return files.open(NodeTlsMode.REQUIRED, clock);
    }

    private void assertRejected(String... words) {
        assertThatThrownBy(this::open)
                .hasMessageContainingAll(words)
                .isInstanceOfSatisfying(
                        StartException.class,
                        error -> assertThat(error.exitCode()).isEqualTo(ExitCode.CONFIG));
    }

    private List<String> lines() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    private static void reloadTwice(NodeTls tls) {
        tls.reload();
        tls.reload();
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(der), label);
    }
}
