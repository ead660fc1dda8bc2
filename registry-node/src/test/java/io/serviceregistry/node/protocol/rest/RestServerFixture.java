package io.serviceregistry.node.protocol.rest;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.node.config.section.WebUiConfig;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.protocol.grpc.InProcessGrpcInvoker;
import io.serviceregistry.node.protocol.http.ClusterConfigs;
import io.serviceregistry.node.protocol.http.CrossOriginPolicy;
import io.serviceregistry.node.protocol.http.HttpServer;
import io.serviceregistry.node.protocol.http.MemoryLimitedRequests;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.ResponseCompression;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;

/** The REST API over the services of a {@link GrpcApiFixture}, on a loopback socket, with an HTTP client. */
final class RestServerFixture implements AutoCloseable {
    /** The HTTP address of another cluster member. */
    static final String MEMBER = "127.0.0.2:7501";

    /** Maximum protobuf size of a response that is converted to JSON. */
    static final int MAX_BYTES = 2 << 20;

    static final String PAYMENTS = "/v1/namespaces/default/services/payments";

    final GrpcApiFixture node = GrpcApiFixture.open();
    final ListenerSettings listener = GrpcApiFixture.loopback("cluster.members[0].http", 0);
    private final HttpServer server;
    private final HttpClient client = HttpClient.newHttpClient();
    private final ObjectMapper json = new ObjectMapper();

    private RestServerFixture() throws Exception {
        server = new HttpServer(
                listener,
                List.of(
                        new CrossOriginPolicy(
                                ClusterConfigs.withHttpAddresses(MEMBER), NodeTlsMode.OFF, WebUiConfig.DEFAULT),
                        new MemoryLimitedRequests(node.admission, ForkJoinPool.commonPool()),
                        new MemoryLimitedResponses(node.responseMemory),
                        new ResponseCompression(Runnable::run),
                        new RestRoutes(
                                new InProcessGrpcInvoker(node.services, MAX_BYTES),
                                "local",
                                Runnable::run,
                                new Random(1))),
                GrpcApiFixture.LIMITS,
                CallMetricsRecorder.NONE);
        server.start();
    }

    static RestServerFixture open() throws Exception {
        return new RestServerFixture();
    }

    /** Opens a watch and reads all its events in the background. */
    SseReader watch(String path) throws Exception {
        return watch(request(path));
    }

    SseReader watch(HttpRequest.Builder request) throws Exception {
        HttpResponse<InputStream> response = client.send(request.build(), HttpResponse.BodyHandlers.ofInputStream());
        assertThat(response.statusCode()).isEqualTo(200);
        assertThat(response.headers().firstValue("content-type").orElse("")).startsWith("text/event-stream");
        return new SseReader(response.body());
    }

    int port() {
        return server.port();
    }

    HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + path))
                .timeout(Duration.ofSeconds(20));
    }

    HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return client.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    CompletableFuture<HttpResponse<String>> sendAsync(HttpRequest.Builder request) {
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> send(String method, String path, String body) throws Exception {
        return send(request(path)
                .header("content-type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body)));
    }

    HttpResponse<String> get(String path) throws Exception {
        return send(request(path));
    }

    /** Asserts that the response is a 200 with JSON, and returns its body. */
    JsonNode ok(HttpResponse<String> response) throws Exception {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        assertThat(response.headers().firstValue("content-type")).contains("application/json");
        return json.readTree(response.body());
    }

    /** Asserts that the response is a problem with the given status and reason, and returns its body. */
    JsonNode problem(HttpResponse<String> response, int status, String reason) throws Exception {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.headers().firstValue("content-type")).contains("application/problem+json");
        JsonNode problem = json.readTree(response.body());
        assertThat(problem.get("status").asInt()).isEqualTo(status);
        assertThat(problem.get("reason").asText()).as(response.body()).isEqualTo(reason);
        return problem;
    }

    /** Registers an instance of the service "payments" without a TTL. */
    JsonNode register(String instanceId) throws Exception {
        return register("payments", instanceId, "");
    }

    JsonNode register(String service, String instanceId, String note) throws Exception {
        return ok(send(
                "POST", "/v1/namespaces/default/services/" + service + "/instances", """
                {"instance": {"key": {"instance_id": "%s"}, "metadata": {"note": "%s"}, "lease": {"no_ttl": true}}}
                """.formatted(instanceId, note)));
    }

    long revision() {
        return node.log.views().current().image().revision();
    }

    @Override
    public void close() throws Exception {
        server.close(Duration.ZERO); // skips the wait for a graceful shutdown
        node.close();
    }
}
