package io.serviceregistry.checks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests TCP, HTTP and gRPC probes against servers that the test starts. */
class CheckEngineTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final InetAddress HERE = InetAddress.getLoopbackAddress();
    private static final String OK = "HTTP/1.1 200 OK\r\n\r\n";

    private static X509Bundle root;
    private static Properties propertiesBefore;

    private final CheckEngine engine = new CheckEngine("checks", AddressRule.ANY);
    private final List<String> request = new ArrayList<>();
    private ServerSocket server;

    /**
     * Adds a root CA to the JVM's trust store, as an operator would. Probes load it only once, and no other test in this module does so
     * first.
     */
    @BeforeAll
    static void trustARoot(@TempDir Path directory) throws Exception {
        root = new CertificateBuilder()
                .subject("CN=root")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        KeyStore roots = KeyStore.getInstance("JKS"); // JKS certificates are readable without the password
        roots.load(null, null);
        roots.setCertificateEntry("root", root.getCertificate());
        Path file = directory.resolve("roots.jks");
        try (OutputStream out = Files.newOutputStream(file)) {
            roots.store(out, "unused".toCharArray());
        }
        propertiesBefore = (Properties) System.getProperties().clone();
        System.setProperty("javax.net.ssl.trustStore", file.toString());
        System.clearProperty("javax.net.ssl.trustStorePassword");
    }

    @AfterAll
    static void forgetTheRoot() {
        System.setProperties(propertiesBefore);
    }

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 8, HERE);
    }

    @AfterEach
    void close() throws IOException {
        engine.close();
        server.close();
    }

    @Test
    void tcpPassesOnlyWhereSomebodyListens() throws IOException {
        assertThat(find(engine.tcp(target()))).isEqualTo(Finding.passing("connected"));
        try (Socket deaf = new Socket(HERE, server.getLocalPort())) {
            Finding finding = find(engine.tcp(new Target(HERE.getHostAddress(), deaf.getLocalPort(), false, false)));
            assertThat(finding.health()).isEqualTo(Health.CRITICAL);
            assertThat(finding.output()).startsWith("cannot connect to ");
        }
    }

    @ParameterizedTest
    @CsvSource({"200,PASSING", "204,PASSING", "300,CRITICAL", "429,WARNING", "503,CRITICAL"})
    void theStatusDecides(int status, Health health) throws IOException {
        String answer = "HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 " + status + " X\r\nLocation: /other\r\n\r\n";
        assertThat(answered(HttpQuestion.get(""), answer)).isEqualTo(new Finding(health, "HTTP " + status));
    }

    @Test
    void methodPathHeadersAndStatusesAreAsAsked() throws IOException {
        var question = new HttpQuestion("post", "a b\r\n?c=ä", Map.of("host", "shop"), List.of(401), "");
        assertThat(answered(question, "HTTP/1.0 401 X\r\n\r\n")).isEqualTo(Finding.passing("HTTP 401"));
        assertThat(request)
                .startsWith("POST /a%20b%0D%0A?c=%C3%A4 HTTP/1.1")
                .contains("host: shop", "Content-Length: 0");
        assertThat(answered(question, OK)).isEqualTo(Finding.critical("HTTP 200"));
    }

    @Test
    void textIsFoundAcrossChunksAndOnlyInTheFirstMegabyte() throws IOException {
        var question = new HttpQuestion("", "", Map.of(), List.of(), "grün");
        assertThat(answered(
                        question,
                        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\ngr\r\n3\r\nün\r\n0\r\n\r\n"))
                .isEqualTo(Finding.passing("HTTP 200"));
        assertThat(answered(question, OK + "x".repeat(2 * HttpProbe.MAX_BODY_BYTES) + "grün"))
                .isEqualTo(Finding.critical("HTTP 200 without the expected text"));
    }

    @Test
    void whatIsNoWholeAnswerIsCriticalAndNotQuoted() throws IOException {
        assertThat(answered(HttpQuestion.get(""), "220 secret mail ready\r\n"))
                .isEqualTo(Finding.critical("answers in another protocol"));
        assertThat(answered(HttpQuestion.get(""), "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n"))
                .isEqualTo(Finding.critical("closed without an answer"));
    }

    /** Each of these responses passes in Consul 1.7.3. A vertical bar stands for CRLF. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 200 OK\nA: b\n\nhi",
                "HTTP/1.1   200||",
                "HTTP/2.0 200 OK||",
                "HTTP/1.1 200 OK|My Header: x|A : x|: x|B: \0| folded||",
                "HTTP/1.1 200 OK|Content-Length: 9||half",
                "HTTP/1.1 200 OK|Content-Length: 1||longer",
                "HTTP/1.1 200 OK|Content-Length: 2|Content-Length: +2||hi",
                "HTTP/1.1 200 OK|Content-Length:||hi",
                "HTTP/1.1 200 OK|Transfer-Encoding: chunked||hello|",
                "HTTP/1.1 200 OK|Transfer-Encoding: chunked|Content-Length: 2||2\nhi\n",
                "HTTP/1.1 200 OK|A: LONG||"
            })
    void sloppyResponsesPassAsInConsul(String response) throws IOException {
        assertThat(answered(HttpQuestion.get(""), response.replace("|", "\r\n").replace("LONG", "x".repeat(200_000))))
                .isEqualTo(Finding.passing("HTTP 200"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"hello", "Content-Length: x", "Content-Length: 2\r\nContent-Length: 3"})
    void headersThatConsulRejectsAreCritical(String headers) throws IOException {
        assertThat(answered(HttpQuestion.get(""), "HTTP/1.1 200 OK\r\n" + headers + "\r\n\r\nhi"))
                .isEqualTo(Finding.critical("answers in another protocol"));
    }

    @Test
    void aResetAfterTheHeadersDoesNotChangeTheResult() throws IOException {
        var probe = (PendingFinding) engine.http(target(), HttpQuestion.get("")).probe();
        try (Socket connection = accept()) {
            connection.setSoLinger(true, 0);
            connection.getOutputStream().write(OK.getBytes(UTF_8));
            while (probe.findSettled().isEmpty() && !probe.isDone()) {
                Thread.yield();
            }
        }
        assertThat(probe.join()).isEqualTo(Finding.passing("HTTP 200"));
    }

    @Test
    void aBodyThatNeverEndsFailsOnlyACheckThatWaitsForText() {
        assertThat(afterTheHead(HttpQuestion.get("")).findSettled()).contains(Finding.passing("HTTP 200"));
        PendingFinding waiting = afterTheHead(new HttpQuestion("", "", Map.of(), List.of(), "UP"));
        assertThat(waiting.findSettled()).isEmpty();
        assertThat(waiting.soFar()).isEqualTo("HTTP 200, without an end");
    }

    @Test
    void redirectsAreFollowedAndCredentialsStayWithTheirServer() throws IOException {
        var question = new HttpQuestion("POST", "/a/b?c", Map.of("Authorization", "s", "Host", "shop"), List.of(), "");
        String other = "http://localhost:" + server.getLocalPort();
        assertThat(answered(question, redirect(307, "?d"), redirect(302, "../e f/#g"), redirect(308, other), OK))
                .isEqualTo(Finding.passing("HTTP 200"));
        assertThat(request)
                .filteredOn(line -> line.matches("(GET|POST|Host|Authorization).*"))
                .map(line -> line.replace(" HTTP/1.1", ""))
                .containsSubsequence("POST /a/b?c", "POST /a/b?d", "GET /e%20f/", "GET /")
                .endsWith("GET /", "Host: localhost:" + server.getLocalPort())
                .filteredOn(line -> line.equals("Authorization: s") || line.equals("Host: shop"))
                .hasSize(6);
    }

    @Test
    void aRedirectIsCriticalIfItLoopsOrLeadsNowhere() throws IOException {
        String[] loop = Collections.nCopies(HttpHop.MAX_REDIRECTS + 1, redirect(302, "/"))
                .toArray(String[]::new);
        assertThat(answered(HttpQuestion.get(""), loop)).isEqualTo(Finding.critical("HTTP 302 after 9 redirects"));
        for (String location : List.of("", "ftp://localhost/", "http://localhost:99999/", "http:///a")) {
            assertThat(answered(HttpQuestion.get(""), redirect(301, location)))
                    .isEqualTo(Finding.critical("HTTP 301 without a valid Location"));
        }
    }

    @Test
    void listedStatusesApplyToTheFirstResponse() throws IOException {
        assertThat(answered(new HttpQuestion("", "", Map.of(), List.of(302), ""), redirect(302, "/")))
                .isEqualTo(Finding.passing("HTTP 302"));
        var direct = new HttpQuestion("", "", Map.of(), HttpQuestion.SUCCESSFUL, "");
        assertThat(answered(direct, redirect(302, "/"))).isEqualTo(Finding.critical("HTTP 302"));
        assertThat(direct.healthOf(429)).isEqualTo(Health.WARNING);
    }

    @Test
    void theRuleAppliesToEachRedirect() throws IOException {
        try (ServerSocket forbidden = new ServerSocket(0, 8, HERE);
                CheckEngine strict = new CheckEngine(
                        "strict",
                        address -> Optional.of("not probed")
                                .filter(why -> address.getPort() == forbidden.getLocalPort()))) {
            var finding = strict.once(strict.http(target(), HttpQuestion.get("")), PATIENCE, null);
            respond(redirect(302, "/next"));
            respond(redirect(302, "//localhost:" + forbidden.getLocalPort()));
            assertThat(finding.join()).isEqualTo(Finding.critical("redirect not probed"));
        }
    }

    @Test
    void aProbeThatIsGivenUpClosesItsConnection() throws IOException {
        for (Prober prober : List.of(engine.http(target(), HttpQuestion.get("")), engine.grpc(target(), ""))) {
            CompletableFuture<Finding> finding = engine.once(prober, PATIENCE.multipliedBy(2), null);
            try (Socket connection = accept()) {
                assertThat(connection.getInputStream().read()).isPositive();
                finding.cancel(false);
                assertThat(connection.getInputStream().readAllBytes()).isNotEmpty();
            }
        }
    }

    @Test
    void theRuleJudgesTheAddressOfAName() {
        AddressRule rule =
                address -> Optional.of("loopback: " + address.getAddress().isLoopbackAddress());
        try (CheckEngine strict = new CheckEngine("strict", rule)) {
            assertThat(find(strict.tcp(new Target("localhost", server.getLocalPort(), false, false))))
                    .isEqualTo(Finding.critical("loopback: true"));
        }
    }

    @Test
    void aHostStaysWhereItWasWhileItsNameIsUnknownOrSlow() throws Exception {
        AtomicInteger asked = new AtomicInteger();
        CompletableFuture<InetAddress[]> slow = new CompletableFuture<>();
        Lookups lookups = new Lookups(Thread::new, name -> switch (asked.incrementAndGet()) {
            case 1 -> new InetAddress[] {HERE};
            case 2 -> throw new UnknownHostException(name);
            default -> slow.join();
        });
        try {
            Lookups.Host host = lookups.host("web");
            while (asked.get() < 3) {
                assertThat(host.addresses().get(1, TimeUnit.MINUTES)).containsExactly(HERE);
            }
        } finally {
            slow.cancel(false);
            lookups.close();
        }
    }

    @Test
    void httpsTakesAnUnknownCertificateOnlyIfToldToAndAsksForTheHostOfItsHeader() throws Exception {
        listenWith(selfSigned());
        assertThat(answered(target(server.getLocalPort(), true, true), HttpQuestion.get(""), OK))
                .isEqualTo(Finding.passing("HTTP 200"));
        assertThat(answered(target(server.getLocalPort(), true, false), HttpQuestion.get(""), OK)
                        .output())
                .startsWith("TLS: the certificate is not trusted");

        var named = new HttpQuestion("", "", Map.of("host", "shop:443"), List.of(), "");
        var unused = engine.once(engine.http(target(server.getLocalPort(), true, true), named), PATIENCE, null);
        try (SSLSocket connection = (SSLSocket) accept()) {
            assertThat(((ExtendedSSLSession) connection.getSession()).getRequestedServerNames())
                    .containsExactly(new SNIHostName("shop"));
        }
    }

    @ParameterizedTest
    @CsvSource({
        "shop,1,HTTP 200",
        "other,1,TLS: the certificate is for another host",
        "shop,-1,TLS: the certificate has expired"
    })
    void httpsTakesATrustedCertificateForItsHostUntilItsEnd(String host, int weeksLeft, String output)
            throws Exception {
        Instant end = root.getCertificate().getNotBefore().toInstant().plus(Duration.ofDays(weeksLeft * 7L));
        listenWith(new CertificateBuilder()
                .subject("CN=service")
                .addSanDnsName("shop")
                .notBefore(end.minus(Duration.ofDays(30)))
                .notAfter(end)
                .buildIssuedBy(root)
                .toKeyManagerFactory());
        var question = new HttpQuestion("", "", Map.of("host", host), List.of(), "");
        assertThat(answered(target(server.getLocalPort(), true, false), question, OK)
                        .output())
                .startsWith(output);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void grpcPassesWhileTheServiceIsServing(boolean tls) throws Exception {
        HealthStatusManager health = new HealthStatusManager();
        health.setStatus("payments", ServingStatus.NOT_SERVING);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress(HERE, 0));
        if (tls) {
            builder.sslContext(GrpcSslContexts.configure(SslContextBuilder.forServer(selfSigned()))
                    .build());
        }
        AtomicReference<String> heard = new AtomicReference<>("");
        builder.intercept(new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                heard.set(call.getAuthority() + ' ' + headers);
                return next.startCall(call, headers);
            }
        });
        Server grpc = builder.addService(health.getHealthService()).build().start();
        try {
            Target target = target(grpc.getPort(), tls, true);
            assertThat(find(engine.grpc(target, "", Map.of("X-Key", "k", "Host", "shop"))))
                    .isEqualTo(Finding.passing("gRPC SERVING"));
            assertThat(heard.get()).startsWith("shop ").contains("x-key=k");
            assertThat(find(engine.grpc(target, "payments"))).isEqualTo(Finding.critical("gRPC NOT_SERVING"));
            assertThat(find(engine.grpc(target, "orders"))).isEqualTo(Finding.critical("gRPC NOT_FOUND"));
            if (tls) {
                assertThat(find(engine.grpc(target(grpc.getPort(), true, false), ""))
                                .output())
                        .startsWith("TLS: the certificate");
            }
        } finally {
            grpc.shutdownNow();
        }
    }

    private void listenWith(KeyManagerFactory certificate) throws Exception {
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(certificate.getKeyManagers(), null, null);
        server.close();
        server = tls.getServerSocketFactory().createServerSocket(0, 8, HERE);
    }

    private static KeyManagerFactory selfSigned() throws Exception {
        return new CertificateBuilder()
                .subject("CN=other")
                .setIsCertificateAuthority(true)
                .buildSelfSigned()
                .toKeyManagerFactory();
    }

    private Target target() {
        return target(server.getLocalPort(), false, false);
    }

    private static Target target(int port, boolean tls, boolean skipVerify) {
        return new Target(HERE.getHostAddress(), port, tls, skipVerify);
    }

    private Finding find(Prober prober) {
        return engine.once(prober, PATIENCE, null).join();
    }

    private static String redirect(int status, String location) {
        return "HTTP/1.1 " + status + " X\r\nLocation: " + location + "\r\n\r\n";
    }

    private PendingFinding afterTheHead(HttpQuestion question) {
        PendingFinding finding = new PendingFinding();
        EmbeddedChannel channel = new EmbeddedChannel();
        HttpProbe.talk(new HttpHop(target(), question, 0), null).begin(channel, finding);
        channel.writeInbound(Unpooled.copiedBuffer(OK, UTF_8));
        channel.releaseOutbound();
        return finding;
    }

    private Finding answered(HttpQuestion question, String... answers) throws IOException {
        return answered(target(), question, answers);
    }

    private Finding answered(Target target, HttpQuestion question, String... answers) throws IOException {
        CompletableFuture<Finding> finding = engine.once(engine.http(target, question), PATIENCE, null);
        for (String answer : answers) {
            respond(answer);
        }
        return finding.join();
    }

    private void respond(String answer) throws IOException {
        try (Socket connection = accept()) {
            new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .forEach(request::add);
            connection.getOutputStream().write(answer.getBytes(UTF_8));
        } catch (SocketException | SSLException | UncheckedIOException ignored) {
            // The probe closed the connection, and its result contains the reason.
        }
    }

    private Socket accept() throws IOException {
        server.setSoTimeout((int) PATIENCE.toMillis());
        Socket connection = server.accept();
        connection.setSoTimeout((int) PATIENCE.toMillis());
        return connection;
    }
}
