package io.serviceregistry.node.protocol.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServerBuilder;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.config.value.ProxyProtocolSources;
import io.serviceregistry.node.config.value.TrustedProxies;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.testkit.LogCapture;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import io.serviceregistry.node.time.SystemClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests the requests of clients that implement little of HTTP, such as PHP, ab and nc, byte by byte. */
class SimpleClientsIntegrationTest {
    private static final String CLOSING = " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n";

    private static HttpServer server;
    private static SSLContext trusting;

    enum Transport {
        PLAIN,
        TLS,
        PROXY,
        PROXY_AND_TLS
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        TestCertificateAuthority authority = new TestCertificateAuthority();
        KeyStore roots = KeyStore.getInstance(KeyStore.getDefaultType());
        roots.load(null, null);
        roots.setCertificateEntry("root", authority.root().getCertificate());
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(roots);
        trusting = SSLContext.getInstance("TLS");
        trusting.init(null, trust.getTrustManagers(), null);
        server = new HttpServer(
                new ListenerSettings(
                        "http",
                        new InetSocketAddress("127.0.0.1", 0),
                        NodeTlsFiles.issued(directory, authority, "test", "n1")
                                .open(NodeTlsMode.ACCEPT, new SystemClock()),
                        PlaintextFixtures.quotas().clients(),
                        TrustedProxies.NONE,
                        ProxyProtocolSources.parse(List.of("127.0.0.1"))),
                List.of(SimpleClientsIntegrationTest::addRoutes),
                HttpServerFixture.LIMITS,
                CallMetricsRecorder.NONE);
        server.start();
    }

    private static void addRoutes(ServerBuilder routes) {
        ResponseHeaders headers = ResponseHeaders.builder(HttpStatus.OK)
                .add("X-Consul-Index", "7")
                .add("X-Consul-KnownLeader", "true")
                .add("etag", "\"a\"")
                .build();
        routes.service("/fixed", (ctx, request) -> HttpResponse.of(headers, HttpData.ofUtf8("fixed")));
        routes.service("/where", (ctx, request) -> HttpResponse.of(request.authority() + ' ' + ctx.query()));
        routes.service(
                "/echo",
                (ctx, request) -> HttpResponse.of(
                        request.aggregate().thenApplyAsync(whole -> HttpResponse.of(whole.contentUtf8()))));
        routes.service("/stream", (ctx, request) -> {
            HttpResponseWriter response = HttpResponse.streaming();
            response.write(headers);
            response.write(HttpData.ofUtf8("one,"));
            response.write(HttpData.ofUtf8("two"));
            response.close();
            return response;
        });
    }

    @AfterAll
    static void stop() throws InterruptedException {
        server.close(Duration.ZERO);
    }

    @ParameterizedTest
    @CsvSource({"GET /fixed", "GET /stream", "GET /missing"})
    void theDateHasItsFixedLength(String request) throws IOException {
        try (Socket socket = send(Transport.PLAIN, request + CLOSING)) {
            assertThat(readAll(socket)).containsPattern("\r\nDate: \\w{3}, \\d\\d \\w{3} \\d{4} [\\d:]{8} GMT\r\n");
        }
    }

    /** A node that ended the stream by closing its socket would answer the further bytes with a reset. */
    @ParameterizedTest
    @EnumSource(names = {"PLAIN", "PROXY"})
    void theStreamEndsWhileTheNodeStillReads(Transport transport) throws IOException {
        try (Socket socket = send(transport, "GET /fixed" + CLOSING)) {
            assertThat(readAll(socket)).endsWith("\r\n\r\nfixed");
            socket.getOutputStream().write(new byte[16 << 20]);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aClientThatUploadsEverythingBeforeItReadsGetsIts413(Transport transport) throws IOException {
        int bytes = 32 << 20;
        try (LogCapture log = new LogCapture("com.linecorp.armeria");
                Socket socket =
                        send(transport, "PUT /echo HTTP/1.1\r\nHost: x\r\nContent-Length: " + bytes + "\r\n\r\n")) {
            socket.getOutputStream().write(new byte[bytes]);
            assertThat(readAll(socket)).startsWith("HTTP/1.1 413").contains("limits.max-request-size");
            assertThat(log.lines).noneMatch(line -> line.contains("Unexpected"));
        }
    }

    @ParameterizedTest
    @EnumSource
    void allPipelinedResponsesPrecedeTheClose(Transport transport) throws IOException {
        assertThat(exchange(transport, "GET /stream HTTP/1.1\r\nHost: x\r\n\r\nGET /fixed" + CLOSING))
                .containsSubsequence("one,", "two", "HTTP/1.1 200")
                .endsWith("fixed");
    }

    @ParameterizedTest
    @EnumSource
    void halfClosesAndHttp10StreamsEndWithoutAWarning(Transport transport) throws IOException {
        try (LogCapture log = new LogCapture("com.linecorp.armeria")) {
            for (String request : List.of(
                    "PUT /echo HTTP/1.1\r\nHost: x\r\nContent-Length: 3\r\n\r\ntwo", "GET /stream HTTP/1.0\r\n\r\n")) {
                try (Socket socket = send(transport, request)) {
                    socket.shutdownOutput();
                    assertThat(readAll(socket)).startsWith("HTTP/1.1 200").endsWith("two");
                }
                assertThat(exchange(transport, "GET /stream HTTP/1.0\r\n\r\n")).endsWith("two");
            }
            assertThat(log.lines).noneMatch(line -> line.contains("Unexpected"));
        }
    }

    @Test
    void anHttp10ClientIsToldThatItsConnectionStaysOpen() throws IOException {
        try (Socket socket = send(Transport.PLAIN, "GET /fixed HTTP/1.0\r\nConnection: Keep-Alive\r\n\r\n")) {
            StringBuilder first = new StringBuilder();
            while (!first.toString().endsWith("fixed")) {
                first.append((char) socket.getInputStream().readNBytes(1)[0]);
            }
            assertThat(first).contains("\r\nConnection: keep-alive\r\n");

            socket.getOutputStream().write("GET /fixed HTTP/1.0\r\n\r\n".getBytes(UTF_8));
            assertThat(readAll(socket)).contains("\r\nConnection: close\r\n").endsWith("fixed");
        }
    }

    @ParameterizedTest
    @CsvSource({"close", "keep-alive"})
    void anHttp10ClientGetsAStreamWithoutChunks(String connection) throws IOException {
        assertThat(exchange(Transport.PLAIN, "GET /stream HTTP/1.0\r\nConnection: " + connection + "\r\n\r\n"))
                .doesNotContainIgnoringCase("transfer-encoding")
                .contains("\r\nConnection: close\r\n")
                .endsWith("\r\n\r\none,two");
    }

    @Test
    void headerNamesAreSpelledAsConsulSpellsThem() throws IOException {
        assertThat(exchange(Transport.PLAIN, "GET /fixed" + CLOSING))
                .contains("\nX-Consul-Index: 7", "\nX-Consul-Knownleader: true", "\nContent-Length: 5", "\nDate: ")
                .contains("\netag: ");
    }

    @ParameterizedTest
    @CsvSource({"http://node:7501/where?a=1, node:7501 a=1", "HTTPS://[::1]/where?a=http://b/, [::1] a=http://b/"})
    void anAbsoluteTargetOverridesTheHost(String target, String seen) throws IOException {
        assertThat(exchange(Transport.PLAIN, "GET " + target + CLOSING)).endsWith(seen);
    }

    @Test
    void bareLineFeedsEndTheHeadersButLeaveTheBodyAlone() throws IOException {
        assertThat(exchange(Transport.PLAIN, "PUT /echo HTTP/1.0\nHost: x\r\nContent-Length: 4\n\na\nb\n"))
                .startsWith("HTTP/1.1 200")
                .endsWith("\r\n\r\na\nb\n");
    }

    @Test
    void aBareLineFeedInsideAnOrdinaryRequestIsRejected() throws IOException {
        assertThat(exchange(Transport.PLAIN, "GET /fixed HTTP/1.1\r\nHost: x\r\nA: b\nC: d\r\n\r\n"))
                .startsWith("HTTP/1.1 400");
    }

    private static String exchange(Transport transport, String request) throws IOException {
        try (Socket socket = send(transport, request)) {
            return readAll(socket);
        }
    }

    private static Socket send(Transport transport, String request) throws IOException {
        Socket socket = new Socket("127.0.0.1", server.port());
        socket.setSoTimeout(60_000);
        if (transport == Transport.PROXY || transport == Transport.PROXY_AND_TLS) {
            socket.getOutputStream().write("PROXY TCP4 192.0.2.1 192.0.2.2 40000 443\r\n".getBytes(UTF_8));
        }
        if (transport == Transport.TLS || transport == Transport.PROXY_AND_TLS) {
            socket = trusting.getSocketFactory().createSocket(socket, "localhost", server.port(), true);
        }
        socket.getOutputStream().write(request.getBytes(UTF_8));
        return socket;
    }

    private static String readAll(Socket socket) throws IOException {
        return new String(socket.getInputStream().readAllBytes(), UTF_8);
    }
}
