package io.serviceregistry.node.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.protocol.http.HttpServer;
import io.serviceregistry.node.protocol.http.HttpServerFixture;
import io.serviceregistry.node.testkit.NodeTlsFiles;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import io.serviceregistry.node.testkit.TestCertificateAuthority;
import io.serviceregistry.node.time.SystemClock;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests HAProxy's TLS connections to a server whose certificate has the name localhost. The caller's {@code Host} header must not decide
 * which name is verified, as it does by default from HAProxy 3.3 on.
 */
class HaproxyTlsIntegrationTest {
    @TempDir
    private static Path directory;

    private static NodeTlsFiles files;
    private static HttpServer server;

    private final List<Integer> ports = FreePorts.find(2);

    @BeforeAll
    static void start() throws Exception {
        files = NodeTlsFiles.issued(directory, new TestCertificateAuthority(), "test", "n1");
        server = new HttpServer(
                new ListenerSettings(
                        "http",
                        new InetSocketAddress("127.0.0.1", 0),
                        files.open(NodeTlsMode.REQUIRED, new SystemClock()),
                        PlaintextFixtures.quotas().clients()),
                List.of(routes -> routes.serviceUnder("/", (ctx, request) -> HttpResponse.of("reached"))),
                HttpServerFixture.LIMITS,
                CallMetricsRecorder.NONE);
        server.start();
    }

    @AfterAll
    static void stop() throws InterruptedException {
        server.close(Duration.ZERO);
    }

    @Test
    void theLoadBalancerReachesNodesWhoseCertificatesLackItsName() throws Exception {
        String config = Files.readString(Path.of("../cluster-config/proxies/haproxy.cfg"))
                .replaceAll("127.0.0.1:7[45]0[123]", "127.0.0.1:" + server.port())
                .replace(":7500", ":" + ports.get(0))
                .replace(":7400", ":" + ports.get(1));

        assertResponds(config, "registry.example.com", 200);
    }

    @ParameterizedTest
    @CsvSource({"localhost, shop.example.com, 200", "payments.example, localhost, 503"})
    void theGatewayVerifiesTheNameThatTheGuideConfigures(String verified, String host, int status) throws Exception {
        Matcher guide =
                Pattern.compile("`(ssl ca-file .*)`").matcher(Files.readString(Path.of("../docs/guides/gateways.md")));
        assertThat(guide.find()).isTrue();
        String settings =
                guide.group(1).replace("/etc/ssl/ca.pem", files.ca().toString()).replace("payments.example", verified);

        assertResponds("""
                listen payments
                    mode http
                    bind 127.0.0.1:%d
                    timeout client 1m
                    timeout connect 1m
                    timeout server 1m
                    retries 0
                    server one 127.0.0.1:%d %s
                """.formatted(ports.get(0), server.port(), settings), host, status);
    }

    private void assertResponds(String config, String host, int status) throws Exception {
        ProxiesClusterTest.requireInstalled("haproxy", "-v");
        Path file = Files.writeString(directory.resolve("haproxy.cfg"), config);
        ProcessBuilder program = new ProcessBuilder("haproxy", "-db", "-f", file.toString());
        program.environment().put("NODE_CA", files.ca().toString());
        Process proxy = program.inheritIO().start();
        try {
            await().atMost(Duration.ofSeconds(30))
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> assertThat(get(host)).startsWith("HTTP/1.1 " + status));
        } finally {
            proxy.destroyForcibly().waitFor();
        }
    }

    private String get(String host) throws IOException {
        try (Socket socket = new Socket("127.0.0.1", ports.get(0))) {
            socket.getOutputStream()
                    .write(("GET / HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n").getBytes(UTF_8));
            return new String(socket.getInputStream().readAllBytes(), UTF_8);
        }
    }
}
