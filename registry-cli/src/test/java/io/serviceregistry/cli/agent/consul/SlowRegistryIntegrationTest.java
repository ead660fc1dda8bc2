package io.serviceregistry.cli.agent.consul;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.serviceregistry.cli.agent.api.AgentListenAddresses;
import io.serviceregistry.cli.agent.api.AgentListener;
import io.serviceregistry.cli.agent.check.AgentCheckRunner;
import io.serviceregistry.cli.agent.consul.api.ConsulProxyServer;
import io.serviceregistry.cli.agent.consul.upstream.AgentIdentity;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.agent.consul.upstream.UpstreamNodeFinder;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.RegistryClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the reads of an agent whose registry accepts heartbeats, but always responds later than the agent waits. */
@Timeout(120)
class SlowRegistryIntegrationTest {
    private static final String CACHED = "health/service/web?cached";
    private static final String HEALTH = "agent/health/service/id/web";
    private static final String PASSING = "{'AggregatedStatus':'passing','Service':{'ID':'web','Service':'web'}}";
    private static final String DRAINED = "{'AggregatedStatus':'maintenance','Service':{'ID':'web','Service':'web'},"
            + "'Checks':[{'CheckID':'_service_maintenance:web','Notes':'patching'}]}";

    /** Longer than the agent ever waits if it has a fallback. */
    private static final Duration SLOW = Duration.ofSeconds(4);

    /** Only the cache has this clock. A jump of the upstream's clock would time out the agent's own requests, as in an outage. */
    private final ManualClock cacheClock = new ManualClock();

    private final AgentListener listener = new AgentListener(
            "Consul API", "consul-api", new AgentListenAddresses("--consul-bind", List.of(), List.of()), line -> {});
    private final ExecutorService handlers = Executors.newCachedThreadPool();
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private HttpServer registry;
    private RegistryClient client;
    private AgentCheckRunner checks;
    private ConsulAgent agent;
    private String url;

    /** The registry's response to the test's reads: a status, a space and a body. */
    private volatile String response;

    private volatile CompletableFuture<?> mayRespond = CompletableFuture.completedFuture(null);

    @BeforeEach
    void start(@TempDir Path folder) throws IOException {
        registry = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        registry.createContext("/", this::serve);
        registry.setExecutor(handlers);
        registry.start();
        String address = "127.0.0.1:" + registry.getAddress().getPort();
        ConsulUpstream upstream =
                new ConsulUpstream(listener.loop(), new ManualClock(), new AgentIdentity(null, null, null), "h1");
        var options =
                new ConsulAgentOptions(List.of(), "h1", "", Duration.ofMinutes(5), folder, false, false, List.of());
        client = RegistryClient.builder().addresses(address).build();
        checks = new AgentCheckRunner(client, line -> {});
        agent = new ConsulAgent(options, options.readConfig(), upstream, checks, new SystemCliClock(), line -> {});
        agent.start(new UpstreamNodeFinder(client, List.of(), List.of(address), upstream), 0);
        url = new ConsulProxyServer(listener, agent, upstream, cacheClock, () -> {}).listen(0);
        await().atMost(Duration.ofMinutes(1)).until(agent::isRegistered);
    }

    @AfterEach
    void stop() {
        agent.stop(false);
        checks.close();
        client.close();
        listener.close();
        registry.stop(0);
        handlers.shutdownNow();
    }

    @Test
    void aCachedReadFollowsTheRegistry() throws Exception {
        response = "200 ['old']";
        assertThat(get(CACHED)).isEqualTo(response);

        response = "200 ['new']";

        assertThat(getSlowly(CACHED)).isEqualTo("200 ['old']");
        awaitSlowly(CACHED, response);
    }

    /** An application that reads only when it starts must not get the instances of its last start because of an election. */
    @Test
    void anOldResultIsSentOnlyAfterSeveralSeconds() throws Exception {
        response = "200 ['old']";
        assertThat(get(CACHED)).isEqualTo(response);
        cacheClock.sleep(Duration.ofHours(1));
        long startNanos = System.nanoTime();

        assertThat(getSlowly(CACHED)).startsWith("200");

        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofSeconds(2));
    }

    @Test
    void theHealthEndpointLearnsOfADrainAndOfARevokedToken() throws Exception {
        HttpRequest.BodyPublisher web = HttpRequest.BodyPublishers.ofString("{\"Name\": \"web\"}");
        assertThat(send(request("agent/service/register").PUT(web))).startsWith("200");
        response = "200 " + PASSING;
        assertThat(get(HEALTH)).startsWith("200");

        response = "503 " + DRAINED;
        assertThat(getSlowly(HEALTH)).startsWith("200");
        awaitSlowly(HEALTH, "503");

        response = "403 ACL not found";
        awaitSlowly(HEALTH, "403");
    }

    private void awaitSlowly(String path, String start) {
        await().atMost(Duration.ofSeconds(30))
                .untilAsserted(() -> assertThat(getSlowly(path)).startsWith(start));
    }

    /** Reads while the registry holds back its response until the agent has responded, or for {@link #SLOW} if it does not. */
    private String getSlowly(String path) throws Exception {
        CompletableFuture<?> responded =
                new CompletableFuture<>().completeOnTimeout(null, SLOW.toMillis(), TimeUnit.MILLISECONDS);
        mayRespond = responded;
        try {
            return get(path);
        } finally {
            responded.complete(null);
        }
    }

    private String get(String path) throws Exception {
        return send(request(path).header("X-Consul-Token", "balancer"));
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(URI.create(url + "/v1/" + path));
    }

    private String send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> received = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return received.statusCode() + " " + received.body().replace('"', '\'');
    }

    /** Accepts every request of the agent itself. */
    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            if (!exchange.getRequestHeaders().containsKey("X-Consul-Token")) {
                exchange.sendResponseHeaders(200, -1);
                return;
            }
            String[] parts = response.replace('\'', '"').split(" ", 2);
            mayRespond.join();
            byte[] body = parts[1].getBytes(UTF_8);
            exchange.sendResponseHeaders(Integer.parseInt(parts[0]), body.length);
            exchange.getResponseBody().write(body);
        }
    }
}
