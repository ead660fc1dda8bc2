package io.serviceregistry.node.consul;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.serviceregistry.node.config.ConsulConfig;
import io.serviceregistry.node.config.DoorConfig;
import io.serviceregistry.node.config.ServerUrl;
import io.serviceregistry.node.core.command.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.RegisterInstance;
import io.serviceregistry.node.core.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.http.BrowserRules;
import io.serviceregistry.node.http.HttpDoor;
import io.serviceregistry.node.rpc.TestedDoor;
import io.serviceregistry.node.testkit.Plaintext;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;

/** Runs the Consul API on a loopback socket over a single-node log, and sends requests to it. JSON is written with single quotes. */
final class Agent implements AutoCloseable {
    static final int MAX_WAITING = 20;
    static final JsonMapper JSON = new JsonMapper();

    private static final HttpClient CLIENT =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    final TestedDoor node = TestedDoor.open();
    final ConsulDoor door;
    final HttpDoor http;

    Agent() throws Exception {
        this(Optional.empty());
    }

    Agent(Optional<ServerUrl> bridge) throws Exception {
        door = new ConsulDoor(
                new ConsulConfig(new DoorConfig("consul", true, 0, "default"), bridge, "dc1"),
                MAX_WAITING,
                new ConsulDoor.Surroundings(
                        node.useCases,
                        node.admission,
                        TestedDoor.CLUSTER,
                        node.consensus,
                        node.clock,
                        name -> Executors.defaultThreadFactory(),
                        new Random(1)));
        http = HttpDoor.open(node.answers, any -> server -> {
            new BrowserRules(TestedDoor.CLUSTER, Plaintext.TLS.mode()).addTo(server);
            door.routes().addTo(server);
        });
        node.operate(new RaiseFeatureLevel(1, FeatureLevel.PROBES));
        door.start();
    }

    /** Sends a request. {@code line} has a method, a path that is absolute or relative to {@code /v1/}, and an optional body. */
    CompletableFuture<HttpResponse<String>> begin(String line, String... headers) {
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
    String ask(String line, String... headers) {
        HttpResponse<String> answer = begin(line, headers).join();
        return answer.statusCode() + " " + answer.body().replace('"', '\'');
    }

    void put(String line, String... headers) {
        assertThat(ask("PUT " + line, headers)).as(line).isEqualTo(line.startsWith("catalog") ? "200 true" : "200 ");
    }

    void register(String fields, String... headers) {
        put("agent/service/register {" + fields + '}', headers);
    }

    JsonNode get(String path, String... headers) throws IOException {
        HttpResponse<String> answer = begin("GET " + path, headers).join();
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return JSON.readTree(answer.body());
    }

    /** Sends a GET and returns all values of a field in the response, at any depth. */
    List<String> all(String field, String path) throws IOException {
        return get(path).findValuesAsText(field);
    }

    long index(String path) {
        return index(begin("GET " + path).join());
    }

    static long index(HttpResponse<?> answer) {
        return answer.headers().firstValueAsLong("X-Consul-Index").orElseThrow();
    }

    static JsonNode json(String text) throws IOException {
        return JSON.readTree(text.replace('\'', '"'));
    }

    List<InstanceView> instances(String service) {
        return node.log.views().current().instancesOf(new ServiceKey("default", service));
    }

    InstanceSpec spec(String service) {
        return instances(service).get(0).instance().spec();
    }

    /** Returns an instance on the caller's host that is not registered through the Consul API. */
    static InstanceSpec.Builder foreign(String service, String id) {
        return InstanceSpec.builder(InstanceKey.of("default", service, id))
                .endpoints(List.of(new Endpoint("", "https://127.0.0.1:8443")));
    }

    void add(InstanceSpec.Builder spec) {
        node.operate(new RegisterInstance(spec.build(), Condition.NONE, 0));
    }

    void pass(Duration time) {
        node.log.change(registry -> {
            registry.advance(time.toMillis());
            registry.expireAll();
        });
    }

    void awaitWaiting(int queries) {
        await().pollInterval(Duration.ofMillis(5))
                .atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(door.waiting()).isEqualTo(queries));
    }

    @Override
    public void close() throws InterruptedException {
        http.close();
        door.close(Duration.ZERO);
        node.close();
    }
}
