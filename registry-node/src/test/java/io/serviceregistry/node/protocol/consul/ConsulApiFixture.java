package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.serviceregistry.node.config.section.WebUiConfig;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.protocol.grpc.GrpcApiFixture;
import io.serviceregistry.node.protocol.http.CrossOriginPolicy;
import io.serviceregistry.node.protocol.http.HttpServerFixture;
import io.serviceregistry.node.protocol.http.MemoryLimitedRequests;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;

/** Runs the Consul API on a loopback socket over a single-node log, and sends requests to it. JSON is written with single quotes. */
public final class ConsulApiFixture implements AutoCloseable {
    static final int MAX_WAITING = 20;
    public static final JsonMapper JSON = new JsonMapper();

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    public final GrpcApiFixture node;
    public final ConsulApiServer api;
    public final HttpServerFixture http;

    public ConsulApiFixture() throws Exception {
        this(Optional.empty());
    }

    /** Creates an API at a feature level. */
    public ConsulApiFixture(int featureLevel) throws Exception {
        this("bridge: ''", true, featureLevel);
    }

    ConsulApiFixture(Optional<String> bridge) throws Exception {
        this(bridge, bridge.isEmpty());
    }

    /** Creates an API that serves the registry's own keys and sessions if {@code kvEnabled} is true. */
    ConsulApiFixture(Optional<String> bridge, boolean kvEnabled) throws Exception {
        this("bridge: '" + bridge.orElse("") + "'", kvEnabled);
    }

    /** Creates an API with further keys of the section {@code consul}. */
    ConsulApiFixture(String settings, boolean kvEnabled) throws Exception {
        this(settings, kvEnabled, FeatureLevel.NEWEST);
    }

    private ConsulApiFixture(String settings, boolean kvEnabled, int featureLevel) throws Exception {
        node = GrpcApiFixture.open(kvEnabled);
        node.log.startOverAt(featureLevel);
        api = new ConsulApiServer(
                NodeConfigs.with("consul: {enabled: true, " + settings + '}').consul(),
                MAX_WAITING,
                node.protocolContext());
        http = HttpServerFixture.open(node.responseMemory, any -> server -> {
            new CrossOriginPolicy(GrpcApiFixture.CLUSTER, PlaintextFixtures.TLS.mode(), WebUiConfig.DEFAULT)
                    .addTo(server);
            new MemoryLimitedRequests(node.admission, ForkJoinPool.commonPool()).addTo(server);
            api.routes().addTo(server);
        });
        api.start();
    }

    /** Sends a request. {@code line} has a method, a path that is absolute or relative to {@code /v1/}, and an optional body. */
    CompletableFuture<HttpResponse<String>> sendAsync(String line, String... headers) {
        String[] parts = line.split(" +", 3);
        HttpRequest.Builder request = http.request(parts[1].startsWith("/") ? parts[1] : "/v1/" + parts[1])
                .timeout(Duration.ofMinutes(2))
                .method(
                        parts[0],
                        HttpRequest.BodyPublishers.ofString(parts.length == 3 ? parts[2].replace('\'', '"') : ""));
        return CLIENT.sendAsync(
                (headers.length == 0 ? request : request.headers(headers)).build(),
                HttpResponse.BodyHandlers.ofString());
    }

    /** Sends a request and returns the response's status and body, separated by a space. */
    public String send(String line, String... headers) {
        HttpResponse<String> response = sendAsync(line, headers).join();
        return response.statusCode() + " " + response.body().replace('"', '\'');
    }

    public void put(String line, String... headers) {
        assertThat(send("PUT " + line, headers)).as(line).isEqualTo(line.startsWith("catalog") ? "200 true" : "200 ");
    }

    public void register(String fields, String... headers) {
        put("agent/service/register {" + fields + '}', headers);
    }

    JsonNode get(String path, String... headers) throws IOException {
        HttpResponse<String> response = sendAsync("GET " + path, headers).join();
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    /** Sends a GET and returns all values of a field in the response, at any depth. */
    public List<String> findValues(String field, String path) throws IOException {
        return get(path).findValuesAsText(field);
    }

    /** Sends a GET for {@code health/service}, and returns the ids of the services in the response. */
    public List<String> serviceIds(String path) throws IOException {
        return get(path).findValues("Service").stream()
                .map(service -> service.path("ID").asText())
                .toList();
    }

    public long index(String path) {
        return index(sendAsync("GET " + path).join());
    }

    static long index(HttpResponse<?> response) {
        return response.headers().firstValueAsLong("X-Consul-Index").orElseThrow();
    }

    public static JsonNode json(String text) throws IOException {
        return JSON.readTree(text.replace('\'', '"'));
    }

    public List<InstanceView> instances(String service) {
        return node.log.views().current().instancesOf(new ServiceKey("default", service));
    }

    public InstanceSpec spec(String service) {
        return instances(service).get(0).instance().spec();
    }

    /** Returns an instance on the caller's host that is not registered through the Consul API. */
    public static InstanceSpec.Builder nonConsulInstance(String service, String id) {
        return InstanceSpec.builder(InstanceKey.of("default", service, id))
                .endpoints(List.of(new Endpoint("", "https://127.0.0.1:8443")));
    }

    void add(InstanceSpec.Builder spec) {
        node.applyAsOperator(new RegisterInstance(spec.build(), Condition.NONE, 0));
    }

    public void advanceAndExpire(Duration time) {
        node.log.change(registry -> {
            registry.advance(time.toMillis());
            registry.expireAll();
        });
    }

    void awaitWaiting(int queries) {
        await().pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(api.waiting()).isEqualTo(queries));
    }

    @Override
    public void close() throws InterruptedException {
        http.close();
        api.close(Duration.ZERO);
        node.close();
    }
}
