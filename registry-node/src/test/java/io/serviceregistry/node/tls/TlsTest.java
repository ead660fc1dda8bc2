package io.serviceregistry.node.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.TlsMode;
import io.serviceregistry.node.fault.ExitCode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.testkit.Authority;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.Mutations;
import io.serviceregistry.node.testkit.NodeFiles;
import io.serviceregistry.node.testkit.Seeds;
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
class TlsTest {
    private static final String N1 = "spiffe://test/node/n1";

    private final ManualClock clock = new ManualClock();
    private final Logger logger = (Logger) LoggerFactory.getLogger(Tls.class.getPackageName());
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private Authority authority;
    private NodeFiles files;

    @BeforeEach
    void issue(@TempDir Path directory) throws Exception {
        authority = new Authority();
        files = NodeFiles.issued(directory, authority, "test", "n1");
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
        X509Bundle own = authority.issue(Authority.request(N1).algorithm(algorithm));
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
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void oneFileMayHaveKeyAndChainAsAnEditorSavesThem(String charset) throws Exception {
        X509Bundle own = authority.below().node("test", "n1");
        String text = ("\uFEFFBag Attributes: Müller\n" + own.getPrivateKeyPEM() + "\n# chain\n"
                        + own.getCertificatePathPEM())
                .replace("\n", " \r\n  ");
        Files.writeString(files.cert(), text, Charset.forName(charset));
        Files.writeString(files.key(), text, Charset.forName(charset));

        assertThat(open().status().expiresAtMillis()).isPositive();
    }

    @Test
    void latin1CommentsEscapedLineBreaksAndAReversedChainAreRead() throws Exception {
        Authority intermediate = authority.below();
        X509Bundle own = intermediate.node("test", "n1");
        Files.writeString(
                files.cert(),
                "friendlyName: M\u00fcller\n" + intermediate.root().getCertificatePEM() + own.getCertificatePEM(),
                Charset.forName("ISO-8859-1"));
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
                        .issue(Authority.request(N1)
                                .publicKey(KeyPairGenerator.getInstance("X25519")
                                        .generateKeyPair()
                                        .getPublic()))
                        .getCertificatePEM());

        assertRefused("tls.cert: ", "has a key of the unsupported type XDH");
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
    void aNodeDoesNotStartWithTheCertificateOfAnother(String uris) throws Exception {
        files.use(authority.issue(Authority.request(uris.split(" ", -1))));

        assertRefused("tls.cert: " + files.cert() + " is issued for ", "exactly one URI, " + N1);
    }

    @Test
    void aCertificateThatOthersWouldRefuseIsRefusedAtOnce() throws Exception {
        files.use(new Authority().node("test", "n1"));
        assertRefused("is not trusted", "a root in tls.ca");

        files.use(authority.issue(Authority.request(N1).notAfter(Instant.now().minusSeconds(60))));
        assertRefused("is valid from ", "this machine's clock");

        files.use(authority.issue(
                new CertificateBuilder().subject("CN=n1").addSanUriName(N1).addExtendedKeyUsageServerAuth()));
        assertRefused("is not trusted", "TLS client authentication");
    }

    @Test
    void aKeyWithAPasswordAndAFileThatIsNoTextAreCalledSo() throws Exception {
        Files.writeString(files.key(), pem("ENCRYPTED PRIVATE KEY", new byte[9]));
        assertRefused("tls.key: ", "is encrypted");

        Files.write(files.ca(), authority.root().getCertificate().getEncoded());
        assertRefused("tls.ca: ", "DER");
    }

    @Test
    void theRootsOfClientsVouchForNoNodeWhereNodesHaveTheirOwn() throws Exception {
        Path others = NodeFiles.issued(files.directory(), new Authority(), "test", "n2")
                .ca();
        NodeConfig config = files.config(TlsMode.REQUIRED, Map.of("REGISTRY_TLS_NODES_CA", others.toString()));

        assertThatThrownBy(() -> new Tls(config, clock)).hasMessageContaining("a root in tls.nodes-ca");
    }

    @Test
    void aCertificateThatIsRenewedForTheSameKeyIsTaken() throws Exception {
        X509Bundle first = authority.node("test", "n1");
        files.use(first);
        Tls tls = open();
        Instant end = Instant.ofEpochSecond(Instant.now().getEpochSecond() + 3_600);
        Files.writeString(
                files.cert(),
                authority
                        .issue(Authority.request(N1)
                                .publicKey(first.getKeyPair().getPublic())
                                .notAfter(end))
                        .getCertificatePEM());

        tls.reload();

        assertThat(tls.status().expiresAtMillis()).isEqualTo(end.toEpochMilli());
    }

    @Test
    void warnsDailyBeforeTheCaExpiresAndAgainWhenItHas() throws Exception {
        Instant expiry = inDays(20);
        useChainBelow(Authority.expiringAt(expiry));
        clock.advance(
                Duration.ofMillis(expiry.toEpochMilli() - clock.wallMillis()).minusDays(15));
        Tls tls = open();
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
        Authority current = Authority.expiringAt(inDays(20));
        useChainBelow(current);
        files.trust(Authority.expiringAt(inDays(1)), current, new Authority());

        assertThat(open().status().expiresAtMillis())
                .isEqualTo(current.root()
                        .getCertificate()
                        .getNotAfter()
                        .toInstant()
                        .toEpochMilli());
    }

    @Test
    void aRootThatIsRenewedWithTheSameKeyCountsWithItsLaterExpiry() throws Exception {
        Authority old = Authority.expiringAt(inDays(1));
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
        Path clients = NodeFiles.issued(files.directory(), Authority.expiringAt(expiry), "test", "n2")
                .ca();
        NodeConfig config = files.config(
                TlsMode.REQUIRED,
                Map.of("REGISTRY_TLS_NODES_CA", files.ca().toString(), "REGISTRY_TLS_CA", clients.toString()));

        assertThat(new Tls(config, clock).status().expiresAtMillis()).isEqualTo(expiry.toEpochMilli());
    }

    @Test
    void wrongFilesLeaveTheFormerInUseAndOneLineEach() throws Exception {
        Tls tls = open();
        SSLContext former = tls.forNodes();
        X509Bundle next = authority.node("test", "n1");

        Files.writeString(files.cert(), next.getCertificatePEM());
        reloadTwice(tls);
        Files.writeString(files.cert(), next.getCertificatePEM().substring(0, 200));
        reloadTwice(tls);
        Files.delete(files.cert());
        reloadTwice(tls);

        assertThat(tls.forNodes()).isSameAs(former);
        assertThat(lines())
                .satisfiesExactly(
                        line -> assertThat(line).contains("does not match the first certificate"),
                        line -> assertThat(line).contains("is truncated"),
                        line -> assertThat(line).contains("does not exist"));
        files.use(next);
        tls.reload();
        assertThat(tls.forNodes()).isNotSameAs(former);
    }

    @Test
    void noSessionIsKeptForLongerThanAConnection() throws Exception {
        Tls tls = open();
        SSLContext former = tls.forClients();
        clock.advance(Duration.ofMinutes(59));
        tls.reload();
        assertThat(tls.forClients()).isSameAs(former);

        clock.advance(Duration.ofMinutes(1));
        tls.reload();
        assertThat(tls.forClients()).isNotSameAs(former);
    }

    @Test
    void strangersAreAllCountedAndCannotFillTheLog() throws Exception {
        Handshakes handshakes = open().handshakes();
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
    void aNodeKnowsWhetherOtherMachinesReachItInPlaintext(TlsMode mode, String host, boolean reached) throws Exception {
        Tls tls = new Tls(files.config(mode, Map.of("REGISTRY_NODE_BIND_HOST", host)), clock);

        assertThat(tls.status().plaintextBeyondLoopback()).isEqualTo(reached);
    }

    @Test
    void nobodyIsLeftToThinkThatTlsIsOn() {
        assertThat(files.config(TlsMode.OFF, Map.of()).warnings())
                .containsExactly("tls.cert is set, but tls.mode is off: nothing is encrypted");
        assertThatThrownBy(() -> files.config(TlsMode.OFF, Map.of("REGISTRY_TLS_MODE", "on")))
                .hasMessageContaining("off, accept, prefer or required");
    }

    @Test
    void aKeyInPlaceOfItsFileIsNotShown() throws IOException {
        String key = Files.readString(files.key());

        assertThatThrownBy(() -> files.config(TlsMode.REQUIRED, Map.of("REGISTRY_TLS_KEY", key)))
                .hasMessage("tls.key contains PEM data (expected: the path of a PEM file), from REGISTRY_TLS_KEY");
    }

    /** An exception thrown by a reload would terminate the node. */
    @Test
    void noDamageOfAFileEscapesOrShowsTheKey() throws Exception {
        Tls tls = open();
        String secret = Files.readAllLines(files.key()).get(1);
        byte[] der = authority.node("test", "n1").getCertificate().getEncoded();
        Seeds.check(TlsTest.class, 60, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            Path file = List.of(files.cert(), files.key(), files.ca()).get(random.nextInt(3));
            try {
                String good = Files.readString(file);
                Files.writeString(
                        file,
                        random.nextBoolean()
                                ? Mutations.of(good, random)
                                : pem("CERTIFICATE", Mutations.of(der, random)));
                tls.reload();
                Files.writeString(file, good);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        assertThat(lines()).noneMatch(line -> line.contains(secret) || line.contains("\n"));
    }

    /** The certificate file contains the leaf and an intermediate CA, but not the root. */
    private void useChainBelow(Authority root) throws Exception {
        Authority intermediate = root.below();
        X509Bundle own = intermediate.node("test", "n1");
        files.use(own);
        Files.writeString(
                files.cert(), own.getCertificatePEM() + intermediate.root().getCertificatePEM());
        files.trust(root);
    }

    private static Instant inDays(int days) {
        return Instant.now().plus(Duration.ofDays(days)).truncatedTo(ChronoUnit.SECONDS);
    }

    private Tls open() throws StartException {
        return files.open(TlsMode.REQUIRED, clock);
    }

    private void assertRefused(String... words) {
        assertThatThrownBy(this::open)
                .hasMessageContainingAll(words)
                .isInstanceOfSatisfying(
                        StartException.class,
                        refusal -> assertThat(refusal.exitCode()).isEqualTo(ExitCode.CONFIG));
    }

    private List<String> lines() {
        return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    private static void reloadTwice(Tls tls) {
        tls.reload();
        tls.reload();
    }

    private static String pem(String label, byte[] der) {
        return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
                .formatted(label, Base64.getMimeEncoder().encodeToString(der), label);
    }
}
