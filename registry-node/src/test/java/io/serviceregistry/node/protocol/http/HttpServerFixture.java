package io.serviceregistry.node.protocol.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.node.api.CatalogSources;
import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.cluster.NodeHealth;
import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.ApiCommandSubmitter;
import io.serviceregistry.node.api.operation.ConsistentViewProvider;
import io.serviceregistry.node.api.operation.DiscoveryOperations;
import io.serviceregistry.node.api.operation.RegistrationOperations;
import io.serviceregistry.node.api.request.RequestIdGenerator;
import io.serviceregistry.node.config.section.LimitsConfig;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.listener.ListenerSettings;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.ManualReadiness;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;

/** A real HTTP server on a loopback socket, backed by a fake single-node log, with a client. Tests may set the fields at any time. */
public final class HttpServerFixture implements AutoCloseable {
    public static final LimitsConfig LIMITS = NodeConfigs.with(
                    "limits: {max-connections: 1000, max-connections-per-address: 1000}")
            .limits();

    public final RecordingWrites log = new RecordingWrites();
    public final ManualReadiness readiness = new ManualReadiness();
    /** The result of read barriers. A test may replace it to make reads fail; by default they see the current view. */
    public volatile CompletableFuture<CatalogView> barrier = new CompletableFuture<>();

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final HttpClient client = HttpClient.newHttpClient();
    private final ObjectMapper json = new ObjectMapper();
    private final HttpServer server;

    private final AdmissionControl admission = AuthFixtures.open(readiness);

    private HttpServerFixture(ResponseMemoryPool budget, Function<HttpServerFixture, HttpRoutes> routes)
            throws Exception {
        barrier.complete(log.views().current());
        server = new HttpServer(
                new ListenerSettings(
                        "cluster.members[0].http",
                        new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0),
                        PlaintextFixtures.TLS,
                        PlaintextFixtures.quotas().clients()),
                List.of(new MemoryLimitedResponses(budget), new ResponseCompression(Runnable::run), routes.apply(this)),
                LIMITS,
                CallMetricsRecorder.NONE);
        server.start();
    }

    /** Starts a server with the routes that the test builds from this fixture's API operations. */
    public static HttpServerFixture open(Function<HttpServerFixture, HttpRoutes> routes) throws Exception {
        return open(ResponseMemoryFixtures.ample(), routes);
    }

    public static HttpServerFixture open(ResponseMemoryPool budget, Function<HttpServerFixture, HttpRoutes> routes)
            throws Exception {
        return new HttpServerFixture(budget, routes);
    }

    public RegistrationOperations registrations() {
        ApiCommandSubmitter submissions = new ApiCommandSubmitter(
                log, log.views(), new RequestIdGenerator("n1", new SplittableRandom(1), log.views()), admission);
        return new RegistrationOperations(submissions, log, admission, AuthFixtures::unknownHost);
    }

    public DiscoveryOperations discovery() {
        return new DiscoveryOperations(
                "local",
                CatalogSources.of(
                        new ConsistentViewProvider(
                                budget -> barrier.thenApply(first -> log.views().current()),
                                log.views(),
                                () -> OptionalLong.of(250),
                                timer),
                        admission));
    }

    public NodeHealth health() {
        return readiness.health();
    }

    public int port() {
        return server.port();
    }

    /** Sends a request with a JSON body, or without a body if the string is empty. */
    public HttpResponse<String> send(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest.Builder request = request(path);
        if (!body.isEmpty()) {
            request.header("content-type", "application/json");
        }
        return send(request.method(method, body.isEmpty() ? BodyPublishers.noBody() : BodyPublishers.ofString(body)));
    }

    public HttpResponse<String> get(String path) throws IOException, InterruptedException {
        return send("GET", path, "");
    }

    public HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), BodyHandlers.ofString());
    }

    public HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port() + path))
                .timeout(Duration.ofSeconds(30));
    }

    public JsonNode json(HttpResponse<String> response) throws IOException {
        return json.readTree(response.body());
    }

    /** Closes the server without waiting for its threads, whose graceful shutdown takes two seconds. */
    @Override
    public void close() throws InterruptedException {
        server.close(Duration.ZERO);
        timer.shutdownNow();
    }
}
