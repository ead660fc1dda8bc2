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
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509TrustManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests TCP, HTTP and gRPC probes against servers that the test starts. */
class HealthCheckEngineTest {
    private static final ProbeGroup GROUP = new ProbeGroup("default", "web");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final String OK = "HTTP/1.1 200 OK\r\n\r\n";

    private static X509Bundle root;

    private final HealthCheckEngine engine = new HealthCheckEngine("checks", AddressFilter.ALLOW_ALL, warning -> {});
    private final List<String> request = new ArrayList<>();
    private ServerSocket server;
    private ProbeTls tlsSettings = ProbeTls.verifyingWith(() -> root.toTrustManager());

    @BeforeAll
    static void createCa() throws Exception {
        root = new CertificateBuilder()
                .subject("CN=root")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
    }

    @BeforeEach
    void listen() throws IOException {
        server = new ServerSocket(0, 8, LOOPBACK);
    }

    @AfterEach
    void close() throws IOException {
        engine.close();
        server.close();
    }

    @Test
    void tcpPassesOnlyIfThePortIsListening() throws IOException {
        assertThat(probeOnce(engine.tcp(target()))).isEqualTo(ProbeResult.passing("connected"));
        try (Socket notListening = new Socket(LOOPBACK, server.getLocalPort())) {
            ProbeResult result = probeOnce(
                    engine.tcp(new ProbeTarget(LOOPBACK.getHostAddress(), notListening.getLocalPort(), false, false)));
            assertThat(result.health()).isEqualTo(ProbeStatus.CRITICAL);
            assertThat(result.output()).startsWith("cannot connect to ");
        }
    }

    @ParameterizedTest
    @CsvSource({"200,PASSING", "204,PASSING", "300,CRITICAL", "429,WARNING", "503,CRITICAL"})
    void mapsHttpStatusToHealth(int status, ProbeStatus health) throws IOException {
        String rawResponse = "HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 " + status + " X\r\nLocation: /other\r\n\r\n";
        assertThat(probeWithResponses(HttpProbeSpec.get(""), rawResponse))
                .isEqualTo(new ProbeResult(health, "HTTP " + status));
    }

    @Test
    void usesTheConfiguredMethodPathHeadersAndStatuses() throws IOException {
        var spec = new HttpProbeSpec("post", "a b\r\n?c=ä", Map.of("host", "shop"), List.of(401), "");
        assertThat(probeWithResponses(spec, "HTTP/1.0 401 X\r\n\r\n")).isEqualTo(ProbeResult.passing("HTTP 401"));
        assertThat(request)
                .startsWith("POST /a%20b%0D%0A?c=%C3%A4 HTTP/1.1")
                .contains("host: shop", "Content-Length: 0");
        assertThat(probeWithResponses(spec, OK)).isEqualTo(ProbeResult.critical("HTTP 200"));
    }

    @Test
    void textIsFoundAcrossChunksAndOnlyInTheFirstMegabyte() throws IOException {
        var spec = new HttpProbeSpec("", "", Map.of(), List.of(), "grün");
        assertThat(probeWithResponses(
                        spec, "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\ngr\r\n3\r\nün\r\n0\r\n\r\n"))
                .isEqualTo(ProbeResult.passing("HTTP 200"));
        assertThat(probeWithResponses(spec, OK + "x".repeat(2 * HttpProbe.MAX_BODY_BYTES) + "grün"))
                .isEqualTo(ProbeResult.critical("HTTP 200 without the expected text"));
    }

    @Test
    void aRepeatedTransferEncodingCountsOnce() throws IOException {
        String head = "HTTP/1.1 200 OK\r\n" + "Transfer-Encoding: chunked\r\n".repeat(2);
        var spec = new HttpProbeSpec("", "", Map.of(), List.of(), "UP");
        assertThat(probeWithResponses(spec, head + "\r\n1\r\nU\r\n1\r\nP\r\n0\r\n\r\n"))
                .isEqualTo(ProbeResult.passing("HTTP 200"));
    }

    @Test
    void anInvalidResponseIsCriticalAndNotQuoted() throws IOException {
        assertThat(probeWithResponses(HttpProbeSpec.get(""), "220 secret mail ready\r\n"))
                .isEqualTo(ProbeResult.critical("answers in another protocol"));
        assertThat(probeWithResponses(HttpProbeSpec.get(""), "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n"))
                .isEqualTo(ProbeResult.critical("closed without an answer"));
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
                "HTTP/1.1 200 OK|Content-Length: 2|Content-Length: 2||hi",
                "HTTP/1.0 200 OK|Transfer-Encoding: chunked||2|hi|0||",
                "HTTP/1.1 200 OK|Transfer-Encoding: chunked||hello|",
                "HTTP/1.1 200 OK|Transfer-Encoding: chunked|Content-Length: 2||2\nhi\n",
                "HTTP/1.1 200 OK|A: LONG||"
            })
    void sloppyResponsesPassAsInConsul(String response) throws IOException {
        assertThat(probeWithResponses(
                        HttpProbeSpec.get(""), response.replace("|", "\r\n").replace("LONG", "x".repeat(30_000))))
                .isEqualTo(ProbeResult.passing("HTTP 200"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"hello", "Content-Length: x", "Content-Length: 2\r\nContent-Length: 3"})
    void headersThatConsulRejectsAreCritical(String headers) throws IOException {
        assertThat(probeWithResponses(HttpProbeSpec.get(""), "HTTP/1.1 200 OK\r\n" + headers + "\r\n\r\nhi"))
                .isEqualTo(ProbeResult.critical("answers in another protocol"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"RTSP/1.0 200 OK", "HTTP/1.1 200 OK\r\nContent-Length:", "HTTP/1.1 200 OK\r\nContent-Length: +2"
            })
    void anotherProtocolOrALengthThatIsNotDigitsIsCritical(String head) throws IOException {
        assertThat(probeWithResponses(HttpProbeSpec.get(""), head + "\r\n\r\nhi"))
                .isEqualTo(ProbeResult.critical("answers in another protocol"));
    }

    @Test
    void theHeadersOfAResponseAreLimited() throws IOException {
        String start = "HTTP/1.1 200 OK\r\n";
        String most = start + "A: b\r\n".repeat(HttpProbe.MAX_HEADERS);
        assertThat(probeWithResponses(HttpProbeSpec.get(""), most + "\r\n")).isEqualTo(ProbeResult.passing("HTTP 200"));
        for (String response : List.of(
                most + "A: b\r\n\r\n",
                start + "A: " + "x".repeat(HttpProbe.MAX_HEADER_BYTES) + "\r\n\r\n",
                "HTTP/1.1 100 X\r\n\r\n".repeat(HttpProbe.MAX_HEADERS + 1) + OK)) {
            assertThat(probeWithResponses(HttpProbeSpec.get(""), response))
                    .isEqualTo(ProbeResult.critical("the response headers are too large"));
        }
    }

    @Test
    void aHeadRequestDoesNotWaitForTheAnnouncedBody() {
        var spec = new HttpProbeSpec("HEAD", "", Map.of(), List.of(), "");
        assertThat(afterHeaders(spec)).isCompletedWithValue(ProbeResult.passing("HTTP 200"));
    }

    @Test
    void aResetAfterTheHeadersDoesNotChangeTheResult() throws IOException {
        var probe = (ProbeFuture)
                engine.http(target(), HttpProbeSpec.get(""), () -> tlsSettings).probe();
        try (Socket connection = accept()) {
            connection.setSoLinger(true, 0);
            connection.getOutputStream().write(OK.getBytes(UTF_8));
            while (probe.findResultOnTimeout().isEmpty() && !probe.isDone()) {
                Thread.yield();
            }
        }
        assertThat(probe.join()).isEqualTo(ProbeResult.passing("HTTP 200"));
    }

    @Test
    void aBodyThatNeverEndsFailsOnlyACheckThatWaitsForText() {
        assertThat(afterHeaders(HttpProbeSpec.get("")).findResultOnTimeout()).contains(ProbeResult.passing("HTTP 200"));
        ProbeFuture waiting = afterHeaders(new HttpProbeSpec("", "", Map.of(), List.of(), "UP"));
        assertThat(waiting.findResultOnTimeout()).isEmpty();
        assertThat(waiting.progressText()).isEqualTo("HTTP 200, without an end");
    }

    @Test
    void redirectsAreFollowedAndCredentialsStayWithTheirServer() throws IOException {
        var spec = new HttpProbeSpec("POST", "/a/b?c", Map.of("Authorization", "s", "Host", "shop"), List.of(), "");
        String other = "http://localhost:" + server.getLocalPort();
        assertThat(probeWithResponses(spec, redirect(307, "?d"), redirect(302, "../e f/#g"), redirect(308, other), OK))
                .isEqualTo(ProbeResult.passing("HTTP 200"));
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
        String[] loop = Collections.nCopies(HttpRedirectHop.MAX_REDIRECTS + 1, redirect(302, "/"))
                .toArray(String[]::new);
        assertThat(probeWithResponses(HttpProbeSpec.get(""), loop))
                .isEqualTo(ProbeResult.critical("HTTP 302 after 9 redirects"));
        for (String location : List.of("", "ftp://localhost/", "http://localhost:99999/", "http:///a")) {
            assertThat(probeWithResponses(HttpProbeSpec.get(""), redirect(301, location)))
                    .isEqualTo(ProbeResult.critical("HTTP 301 without a valid Location"));
        }
    }

    @Test
    void listedStatusesApplyToTheFirstResponse() throws IOException {
        assertThat(probeWithResponses(new HttpProbeSpec("", "", Map.of(), List.of(302), ""), redirect(302, "/")))
                .isEqualTo(ProbeResult.passing("HTTP 302"));
        var direct = new HttpProbeSpec("", "", Map.of(), HttpProbeSpec.SUCCESSFUL, "");
        assertThat(probeWithResponses(direct, redirect(302, "/"))).isEqualTo(ProbeResult.critical("HTTP 302"));
        assertThat(direct.healthOf(429)).isEqualTo(ProbeStatus.WARNING);
    }

    @Test
    void theAddressFilterAppliesToEachRedirect() throws IOException {
        try (ServerSocket forbidden = new ServerSocket(0, 8, LOOPBACK);
                HealthCheckEngine strict = new HealthCheckEngine(
                        "strict",
                        address ->
                                Optional.of("not probed").filter(why -> address.getPort() == forbidden.getLocalPort()),
                        warning -> {})) {
            var result = strict.once(
                    strict.http(target(), HttpProbeSpec.get(""), () -> tlsSettings),
                    GROUP,
                    TIMEOUT,
                    ProbeStatus.PASSING);
            respond(redirect(302, "/next"));
            respond(redirect(302, "//localhost:" + forbidden.getLocalPort()));
            assertThat(result.join()).isEqualTo(ProbeResult.critical("redirect not probed"));
        }
    }

    @Test
    void aCancelledProbeClosesItsConnection() throws IOException {
        for (HealthProber prober : List.of(
                engine.http(target(), HttpProbeSpec.get(""), () -> tlsSettings),
                engine.grpc(target(), "", Map.of(), () -> tlsSettings))) {
            CompletableFuture<ProbeResult> result =
                    engine.once(prober, GROUP, TIMEOUT.multipliedBy(2), ProbeStatus.PASSING);
            try (Socket connection = accept()) {
                assertThat(connection.getInputStream().read()).isPositive();
                result.cancel(false);
                assertThat(connection.getInputStream().readAllBytes()).isNotEmpty();
            }
        }
    }

    @Test
    void theAddressFilterChecksTheResolvedAddress() {
        AddressFilter rule =
                address -> Optional.of("loopback: " + address.getAddress().isLoopbackAddress());
        try (HealthCheckEngine strict = new HealthCheckEngine("strict", rule, warning -> {})) {
            assertThat(probeOnce(strict.tcp(new ProbeTarget("localhost", server.getLocalPort(), false, false))))
                    .isEqualTo(ProbeResult.critical("loopback: true"));
        }
    }

    @Test
    void httpsHonorsSkipVerifyAndSendsTheHostHeaderAsSni() throws Exception {
        listenWith(selfSigned());
        assertThat(probeWithResponses(target(server.getLocalPort(), true, true), HttpProbeSpec.get(""), OK))
                .isEqualTo(ProbeResult.passing("HTTP 200"));
        assertThat(probeWithResponses(target(server.getLocalPort(), true, false), HttpProbeSpec.get(""), OK)
                        .output())
                .startsWith("TLS: the certificate is not trusted");

        var named = new HttpProbeSpec("", "", Map.of("host", "shop:443"), List.of(), "");
        var unused = engine.once(
                engine.http(target(server.getLocalPort(), true, true), named, () -> tlsSettings),
                GROUP,
                TIMEOUT,
                ProbeStatus.PASSING);
        try (SSLSocket connection = (SSLSocket) accept()) {
            assertThat(((ExtendedSSLSession) connection.getSession()).getRequestedServerNames())
                    .containsExactly(new SNIHostName("shop"));
        }
    }

    @Test
    void aCertificateWithoutAnIssuerIsMalformedRatherThanUntrusted() throws IOException {
        byte[] certificate = Base64.getMimeDecoder().decode("""
            MIH7MIGjAhROQdYGuWm+JyR7Z7Kju+MksvrLlTAKBggqhkjOPQQDAjAAMCAXDTI3MDEwNTE0MTQwOFoYDzIxMjYxMjEyMTQxNDA4
            WjAAMFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAElxW4iGpUfOnXvUlXMrABPyViwLsNHf7dR0kxCMjAhpINUBzviXoMiHivx4gy
            GevZCgEVad0g6TaHxmcZb74B2TAKBggqhkjOPQQDAgNHADBEAiATK+rfkayqyCAnah2AewrvBnwsigpNr4ccOvSXNYlT+gIgDGIq
            khnWELPezNQxRkjoxwRh4K0ug9ELf8aMV4Mv1ZQ=
            """);
        int size = certificate.length;
        // Java cannot load this certificate, so the ServerHello and Certificate messages of TLS 1.2 are written by
        // hand.
        String hello = "1603030031 0200002d 0303" + "01".repeat(32) + "00 c02b 00 0005ff01000100";
        String header = "160303%04x 0b%06x %06x %06x".formatted(size + 10, size + 6, size + 3, size);
        var result = engine.once(
                engine.http(target(server.getLocalPort(), true, true), HttpProbeSpec.get(""), () -> tlsSettings),
                GROUP,
                TIMEOUT,
                ProbeStatus.PASSING);

        try (Socket connection = accept()) {
            assertThat(connection.getInputStream().read()).isPositive();
            connection.getOutputStream().write(HexFormat.of().parseHex((hello + header).replace(" ", "")));
            connection.getOutputStream().write(certificate);

            assertThat(result.join().output()).startsWith("TLS: the certificate is malformed");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "shop,1,HTTP 200",
        "other,1,TLS: the certificate is for another host",
        "shop,-1,TLS: the certificate has expired"
    })
    void httpsVerifiesHostNameAndExpiryOfATrustedCertificate(String host, int weeksLeft, String output)
            throws Exception {
        Instant end = root.getCertificate().getNotBefore().toInstant().plus(Duration.ofDays(weeksLeft * 7L));
        listenWith(new CertificateBuilder()
                .subject("CN=service")
                .addSanDnsName("shop")
                .notBefore(end.minus(Duration.ofDays(30)))
                .notAfter(end)
                .buildIssuedBy(root)
                .toKeyManagerFactory());
        var spec = new HttpProbeSpec("", "", Map.of("host", host), List.of(), "");
        assertThat(probeWithResponses(target(server.getLocalPort(), true, false), spec, OK)
                        .output())
                .startsWith(output);
        var named = new ProbeTarget(LOOPBACK.getHostAddress(), server.getLocalPort(), true, false, host);
        assertThat(probeWithResponses(named, HttpProbeSpec.get(""), OK).output())
                .startsWith(output);
    }

    @Test
    void everyProbeVerifiesTheCertificateAlthoughTheServerWouldResumeTheSession() throws Exception {
        AtomicBoolean expired = new AtomicBoolean();
        tlsSettings = ProbeTls.verifyingWith(() -> new X509TrustManager() {
            @Override
            public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
                if (expired.get()) {
                    throw new CertificateExpiredException();
                }
            }

            @Override
            public void checkClientTrusted(X509Certificate[] chain, String authType) {
                throw new UnsupportedOperationException();
            }

            @Override
            public X509Certificate[] getAcceptedIssuers() {
                return new X509Certificate[0];
            }
        });
        listenWith(issued("shop").toKeyManagerFactory());
        var shop = new ProbeTarget(LOOPBACK.getHostAddress(), server.getLocalPort(), true, false, "shop");
        assertThat(probeWithResponses(shop, HttpProbeSpec.get(""), OK)).isEqualTo(ProbeResult.passing("HTTP 200"));

        expired.set(true);

        assertThat(probeWithResponses(shop, HttpProbeSpec.get(""), OK).output())
                .startsWith("TLS: the certificate has expired");
    }

    @ParameterizedTest
    @CsvSource({"shop,connected with TLS", "other,TLS: the certificate is for another host"})
    void aHandshakeProbeVerifiesTheCertificate(String serverName, String output) throws Exception {
        listenWith(issued("shop").toKeyManagerFactory());
        var target = new ProbeTarget(LOOPBACK.getHostAddress(), server.getLocalPort(), true, false, serverName);
        var result = engine.once(engine.handshake(target, () -> tlsSettings), GROUP, TIMEOUT, ProbeStatus.PASSING);
        respond("");

        assertThat(result.join().output()).isEqualTo(output);
        assertThat(request).isEmpty();
    }

    @Test
    void sendsTheBodyAgainOnlyAfterARedirectThatKeepsTheMethod() throws IOException {
        var spec = new HttpProbeSpec("PUT", "", Map.of(), List.of(), "", "ä");
        probeWithResponses(
                spec, "HTTP/1.1 307 X\r\nLocation: /a\r\n\r\n", "HTTP/1.1 302 X\r\nLocation: /b\r\n\r\n", OK);
        assertThat(request)
                .filteredOn(line -> line.matches("Content-Length.*|.* HTTP/1.1"))
                .containsExactly(
                        "PUT / HTTP/1.1",
                        "Content-Length: 2",
                        "PUT /a HTTP/1.1",
                        "Content-Length: 2",
                        "GET /b HTTP/1.1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void grpcPassesWhileTheServiceIsServing(boolean tls) throws Exception {
        HealthStatusManager health = new HealthStatusManager();
        health.setStatus("payments", ServingStatus.NOT_SERVING);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress(LOOPBACK, 0));
        if (tls) {
            builder.sslContext(GrpcSslContexts.configure(SslContextBuilder.forServer(selfSigned()))
                    .build());
        }
        AtomicReference<String> received = new AtomicReference<>("");
        builder.intercept(new ServerInterceptor() {
            @Override
            public <Q, A> ServerCall.Listener<Q> interceptCall(
                    ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
                received.set(call.getAuthority() + ' ' + headers);
                return next.startCall(call, headers);
            }
        });
        Server grpc = builder.addService(health.getHealthService()).build().start();
        try {
            ProbeTarget target = target(grpc.getPort(), tls, true);
            assertThat(probeOnce(engine.grpc(target, "", Map.of("X-Key", "k", "Host", "shop"), () -> tlsSettings)))
                    .isEqualTo(ProbeResult.passing("gRPC SERVING"));
            assertThat(received.get()).startsWith("shop ").contains("x-key=k");
            assertThat(probeOnce(engine.grpc(target, "payments", Map.of(), () -> tlsSettings)))
                    .isEqualTo(ProbeResult.critical("gRPC NOT_SERVING"));
            assertThat(probeOnce(engine.grpc(target, "orders", Map.of(), () -> tlsSettings)))
                    .isEqualTo(ProbeResult.critical("gRPC NOT_FOUND"));
            if (tls) {
                assertThat(probeOnce(engine.grpc(target(grpc.getPort(), true, false), "", Map.of(), () -> tlsSettings))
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
        server = tls.getServerSocketFactory().createServerSocket(0, 8, LOOPBACK);
    }

    private static X509Bundle issued(String host) throws Exception {
        return new CertificateBuilder()
                .subject("CN=service")
                .addSanDnsName(host)
                .buildIssuedBy(root);
    }

    private static KeyManagerFactory selfSigned() throws Exception {
        return new CertificateBuilder()
                .subject("CN=other")
                .setIsCertificateAuthority(true)
                .buildSelfSigned()
                .toKeyManagerFactory();
    }

    private ProbeTarget target() {
        return target(server.getLocalPort(), false, false);
    }

    private static ProbeTarget target(int port, boolean tls, boolean skipVerify) {
        return new ProbeTarget(LOOPBACK.getHostAddress(), port, tls, skipVerify);
    }

    private ProbeResult probeOnce(HealthProber prober) {
        return engine.once(prober, GROUP, TIMEOUT, ProbeStatus.PASSING).join();
    }

    private static String redirect(int status, String location) {
        return "HTTP/1.1 " + status + " X\r\nLocation: " + location + "\r\n\r\n";
    }

    private ProbeFuture afterHeaders(HttpProbeSpec spec) {
        ProbeFuture result = new ProbeFuture();
        EmbeddedChannel channel = new EmbeddedChannel();
        HttpProbe.protocol(new HttpRedirectHop(target(), spec, 0), null, () -> tlsSettings)
                .start(channel, result);
        channel.writeInbound(Unpooled.copiedBuffer(OK, UTF_8));
        channel.releaseOutbound();
        return result;
    }

    private ProbeResult probeWithResponses(HttpProbeSpec spec, String... responses) throws IOException {
        return probeWithResponses(target(), spec, responses);
    }

    private ProbeResult probeWithResponses(ProbeTarget target, HttpProbeSpec spec, String... responses)
            throws IOException {
        CompletableFuture<ProbeResult> result =
                engine.once(engine.http(target, spec, () -> tlsSettings), GROUP, TIMEOUT, ProbeStatus.PASSING);
        for (String rawResponse : responses) {
            respond(rawResponse);
        }
        return result.join();
    }

    private void respond(String rawResponse) throws IOException {
        try (Socket connection = accept()) {
            new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8))
                    .lines()
                    .takeWhile(line -> !line.isEmpty())
                    .forEach(request::add);
            connection.getOutputStream().write(rawResponse.getBytes(UTF_8));
        } catch (SocketException | SSLException | UncheckedIOException ignored) {
            // The probe closed the connection, and its result contains the reason.
        }
    }

    private Socket accept() throws IOException {
        server.setSoTimeout((int) TIMEOUT.toMillis());
        Socket connection = server.accept();
        connection.setSoTimeout((int) TIMEOUT.toMillis());
        return connection;
    }
}
