package io.serviceregistry.node.protocol.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.linecorp.armeria.common.HttpResponse;
import io.serviceregistry.node.api.cluster.Availability;
import io.serviceregistry.node.api.cluster.NodeHealth;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.config.section.LimitsConfig;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.net.listener.PortInUseException;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the route-independent behaviour of the HTTP server over real connections. */
class HttpServerIntegrationTest {
    private static final LimitsConfig LIMITS =
            NodeConfigLoader.parse("""
            cluster:
              id: test
              members:
                - {id: n1, grpc: "127.0.0.1:1", peer: "127.0.0.1:2", raft: "127.0.0.1:3"}
            node:
              id: n1
              data-dir: unused
            limits:
              max-request-size: 64KB
            """, Map.of()).limits();

    private final HttpClient client = HttpClient.newHttpClient();
    private final ObjectMapper json = new ObjectMapper();
    private final CompletableFuture<Void> slowStarted = new CompletableFuture<>();
    private final CompletableFuture<HttpResponse> slow = new CompletableFuture<>();
    private volatile String notReady = "";
    private final HttpServer server = server(0);

    @BeforeEach
    void start() throws Exception {
        server.start();
    }

    @AfterEach
    void stop() throws Exception {
        server.drain(Duration.ofSeconds(5));
    }

    @Test
    void unreadyNodeIsLiveAndReportsTheReason() throws Exception {
        assertThat(get("/livez").statusCode()).isEqualTo(200);
        assertThat(get("/readyz").statusCode()).isEqualTo(200);
        assertThat(get("/readyz").body()).isEqualTo("""
                {"ready":true,"reason":null,"node":"n1","role":"follower"}
                """);
        notReady = "no leader is known";
        assertThat(get("/livez").statusCode()).isEqualTo(200);
        assertThat(get("/readyz").statusCode()).isEqualTo(503);
        assertThat(json.readTree(get("/readyz").body()).get("reason").asText()).isEqualTo("no leader is known");
    }

    @Test
    void unmatchedRequestsGetProblemDetails() throws Exception {
        assertProblem(get("/nothing?secret=1"), 404, "NOT_FOUND", "GET /nothing: no such path");
        var wrongMethod = send(request("/livez").DELETE());
        assertProblem(wrongMethod, 405, "METHOD_NOT_ALLOWED", "DELETE /livez: the allowed methods are GET, HEAD");
        assertThat(wrongMethod.headers().firstValue("allow")).contains("GET, HEAD");
    }

    @Test
    void ignoresTrailingSlash() throws Exception {
        assertThat(get("/livez/").statusCode()).isEqualTo(200);
        assertThat(get("/livez//?a=/").statusCode()).isEqualTo(200);
        assertThat(get("/nothing/").statusCode()).isEqualTo(404);
    }

    @Test
    void malformedRequestsGetAnExplanation() throws Exception {
        assertProblem(
                get("/livez?" + "x".repeat(40 << 10)),
                414,
                "REQUEST_URI_TOO_LONG",
                "the request: its request line is longer than 32 KiB");
        assertProblem(
                get("/livez%00"),
                400,
                "BAD_REQUEST",
                "the request: malformed HTTP, or the path or query is not encoded according to RFC 3986");
    }

    @Test
    void rejectsOversizedBody() throws Exception {
        var tooLarge = HttpRequest.BodyPublishers.ofString("x".repeat(65 << 10));
        assertProblem(
                send(request("/echo").POST(tooLarge)),
                413,
                "REQUEST_ENTITY_TOO_LARGE",
                "POST /echo: the body is too large for this node (limits.max-request-size)");
        var fits = HttpRequest.BodyPublishers.ofString("x".repeat(60 << 10));
        assertThat(send(request("/echo").POST(fits)).statusCode()).isEqualTo(200);
    }

    @Test
    void failingRouteDoesNotLeakInternals() throws Exception {
        assertProblem(get("/broken"), 500, "INTERNAL", "internal error; see the node's log for details");
    }

    @Test
    void ignoresUpgradeToHttp2() throws Exception {
        assertThat(client.version()).isEqualTo(HttpClient.Version.HTTP_2);
        assertThat(get("/livez").version()).isEqualTo(HttpClient.Version.HTTP_1_1);
    }

    @Test
    void acceptsHttp2PrefaceSplitAtAnyByte() throws Exception {
        byte[] preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(UTF_8);
        for (int firstPart : new int[] {1, 3, 4, 5, preface.length}) {
            try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
                socket.setTcpNoDelay(true);
                socket.getOutputStream().write(preface, 0, firstPart);
                socket.getOutputStream().write(preface, firstPart, preface.length - firstPart);
                byte[] frame = socket.getInputStream().readNBytes(9);
                assertThat(frame[3]).as("a SETTINGS frame").isEqualTo((byte) 4);
            }
        }
    }

    @Test
    void completesInFlightRequestDuringShutdown() throws Exception {
        var response =
                client.sendAsync(request("/slow").GET().build(), java.net.http.HttpResponse.BodyHandlers.ofString());
        slowStarted.join();
        CompletableFuture<Void> stopped = CompletableFuture.runAsync(() -> {
            try {
                server.drain(Duration.ofSeconds(5));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
        CompletableFuture.delayedExecutor(300, TimeUnit.MILLISECONDS)
                .execute(() -> slow.complete(HttpResponse.of("done")));
        assertThat(response.get(10, TimeUnit.SECONDS).body()).isEqualTo("done");
        stopped.get(10, TimeUnit.SECONDS);
    }

    /** If the node closed an idle connection first, a load balancer could send a request on it, and its client would get a 502. */
    @Test
    void loadBalancersCloseIdleConnectionsFirst() {
        Duration google = Duration.ofMinutes(10); // other load balancers use one minute
        assertThat(server.idleTimeout()).isGreaterThan(google);
    }

    @Test
    void portInUseErrorNamesTheSetting() {
        HttpServer second = server(server.port());
        assertThatThrownBy(second::start)
                .isInstanceOf(PortInUseException.class)
                .hasMessageStartingWith("cluster.members[0].http: 127.0.0.1:" + server.port());
    }

    private void assertProblem(java.net.http.HttpResponse<String> response, int status, String reason, String detail)
            throws Exception {
        assertThat(response.statusCode()).isEqualTo(status);
        assertThat(response.headers().firstValue("content-type")).contains("application/problem+json");
        JsonNode problem = json.readTree(response.body());
        assertThat(problem.get("status").asInt()).isEqualTo(status);
        assertThat(problem.get("reason").asText()).isEqualTo(reason);
        assertThat(problem.get("detail").asText()).isEqualTo(detail);
    }

    private java.net.http.HttpResponse<String> get(String path) throws Exception {
        return send(request(path).GET());
    }

    private java.net.http.HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), java.net.http.HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port() + path));
    }

    private HttpServer server(int port) {
        HttpRoutes own = builder -> {
            builder.route()
                    .post("/echo")
                    .build((ctx, request) -> HttpResponse.of(
                            request.aggregate().thenApply(body -> HttpResponse.of(body.contentUtf8()))));
            builder.route().get("/slow").build((ctx, request) -> {
                slowStarted.complete(null);
                return HttpResponse.of(slow);
            });
            builder.route().get("/broken").build((ctx, request) -> {
                throw new IllegalStateException("with a secret");
            });
        };
        return new HttpServer(
                new ListenerSettings(
                        "cluster.members[0].http",
                        new InetSocketAddress("127.0.0.1", port),
                        PlaintextFixtures.TLS,
                        PlaintextFixtures.quotas().clients()),
                List.of(new NodeHealthRoutes(this::health, Optional::empty), own),
                LIMITS,
                CallMetricsRecorder.NONE);
    }

    private NodeHealth health() {
        return new NodeHealth(
                "n1", Role.FOLLOWER, "n2", notReady.isEmpty() ? Availability.READY : Availability.NOT_READY, notReady);
    }
}
