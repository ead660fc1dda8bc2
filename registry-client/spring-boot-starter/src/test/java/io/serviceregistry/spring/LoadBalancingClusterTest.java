package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.balance.ConnectFailures;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.test.ServiceRegistryTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.loadbalancer.annotation.LoadBalancerClient;
import org.springframework.cloud.loadbalancer.core.RoundRobinLoadBalancer;
import org.springframework.cloud.loadbalancer.core.ServiceInstanceListSupplier;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.MapPropertySource;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestTemplate;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Tests where the calls of an application go. The interoperability trial {@code starter} covers OpenFeign and Gateway. */
@ServiceRegistryTest
@SuppressWarnings("removal") // RestTemplate in Spring 7.1
class LoadBalancingClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int TLS_HANDSHAKE_RECORD = 22;
    private static ConfigurableApplicationContext application;

    private final Map<String, HttpServer> servers = new HashMap<>();
    private final List<String> received = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void start(EmbeddedRegistry registry) {
        application = TestApplications.start(
                Caller.class,
                "caller",
                registry.address(),
                "spring.main.web-application-type=none",
                "serviceregistry.registration.drain=0",
                "serviceregistry.instance.port=9000",
                "serviceregistry.instance.zone=near",
                "serviceregistry.discovery.services.selected.namespace=shop",
                "spring.cloud.loadbalancer.clients.zoned.configurations=zone-preference",
                "spring.cloud.loadbalancer.clients.expanded.configurations=weighted");
    }

    @AfterAll
    static void stop() {
        application.close();
    }

    @AfterEach
    void stopServers() {
        servers.values().forEach(server -> server.stop(0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"client", "template", "reactive"})
    void aRefusedCallGoesToAnotherInstance(String client) {
        String service = "refused-" + client;
        Stream.of("a", "b", "c").forEach(id -> serve(spec(service, id)));
        servers.get("a").stop(0);
        servers.get("b").stop(0);

        assertThat(post(client, service, 12)).containsOnly("c:body");
        assertThat(received).hasSize(12);
    }

    @ParameterizedTest
    @ValueSource(strings = {"client", "template", "reactive"})
    void aCallWithTheSchemeLbUsesHttp(String client) {
        String service = "lb-" + client;
        serve(
                spec(service, "a"),
                exchange -> respond(exchange, 200, exchange.getRequestURI().toString()));

        assertThat(post(client, "lb://" + service + "/a b?c=d")).isEqualTo("/a%20b?c=d");
    }

    @ParameterizedTest
    @ValueSource(strings = {"client", "template", "reactive"})
    void anHttpsCallToAPlaintextInstanceStartsWithATlsHandshake(String client) throws Exception {
        String service = "plaintext-" + client;
        try (ServerSocket instance = new ServerSocket(0, 0, InetAddress.getByName("127.0.0.1"))) {
            instance.setSoTimeout((int) TIMEOUT.toMillis());
            registry()
                    .keepRegistered(
                            spec(service, "a").withEndpoint("http", "http://127.0.0.1:" + instance.getLocalPort()))
                    .awaitRegistered(TIMEOUT);

            var unused = CompletableFuture.runAsync(() -> post(client, "https://" + service + "/"));

            try (Socket connection = instance.accept()) {
                assertThat(connection.getInputStream().read()).isEqualTo(TLS_HANDSHAKE_RECORD);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"client", "template", "reactive"})
    void aSentRequestIsNotRepeatedAndItsInstanceIsEjected(String client) {
        String service = "broken-" + client;
        serve(spec(service, "a"));
        serve(spec(service, "b"), HttpExchange::close);

        assertThat(post(client, service, 16)).filteredOn("failed"::equals).hasSize(5);
        assertThat(received).hasSize(16);
    }

    @ParameterizedTest
    @ValueSource(strings = {"client", "reactive"})
    void anInstanceThatFailsAfterItsHeadersIsEjected(String client) {
        String service = "truncated-" + client;
        serve(spec(service, "a"));
        serve(spec(service, "b"), exchange -> {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(200, 100);
            exchange.getResponseBody().flush();
            throw new IOException("closes the connection");
        });

        assertThat(post(client, service, 16)).filteredOn("failed"::equals).hasSize(5);
    }

    @ParameterizedTest
    @CsvSource({"503, 5", "500, 8"})
    void onlyAStatusOfUnavailabilityEjects(int status, int failures) {
        serve(spec("status" + status, "a"));
        serve(spec("status" + status, "b"), exchange -> respond(exchange, status, "error"));

        assertThat(post("client", "status" + status, 16))
                .filteredOn("failed"::equals)
                .hasSize(failures);
    }

    @Test
    void cancelledCallsEjectAHungInstance() {
        serve(spec("hung", "a"));
        serve(spec("hung", "b"), exchange -> {});
        WebClient client =
                application.getBean("reactive", WebClient.Builder.class).build();
        for (int calls = 1; calls <= 16; calls++) {
            var response = client.get()
                    .uri("http://hung/")
                    .retrieve()
                    .bodyToMono(String.class)
                    .toFuture();
            int sent = calls;
            await().atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(101)) // closer cancellations count once
                    .until(() -> received.size() == sent
                            && (response.isDone() || received.get(sent - 1).equals("b")));
            response.cancel(true);
        }
        assertThat(received).filteredOn("b"::equals).hasSize(5);
    }

    @Test
    void aCancelledFanOutEjectsNoInstance() {
        Stream.of("a", "b").forEach(id -> serve(spec("slow", id), exchange -> {}));
        WebClient client =
                application.getBean("reactive", WebClient.Builder.class).build();

        for (int round = 1; round <= 2; round++) {
            var calls = Flux.range(0, 12)
                    .flatMap(i -> client.get().uri("http://slow/").retrieve().toBodilessEntity())
                    .subscribe();
            int sent = 12 * round;
            await().atMost(TIMEOUT).until(() -> received.size() == sent);
            calls.dispose();
        }

        assertThat(received).filteredOn("a"::equals).hasSize(12);
    }

    @Test
    void aBodyThatAFailedAttemptHasConsumedIsNotSentEmpty() {
        Stream.of("a", "b").forEach(id -> serve(spec("consumed", id)));
        servers.get("a").stop(0);
        WebClient client = application
                .getBean("reactive", WebClient.Builder.class)
                .clone()
                .clientConnector(new JdkClientHttpConnector())
                .build();

        Stream<String> responses = Stream.generate(() -> client.post()
                .uri("http://consumed/")
                .body(Mono.fromSupplier(new ArrayDeque<>(List.of("body"))::poll), String.class)
                .retrieve()
                .bodyToMono(String.class)
                .onErrorReturn("failed")
                .block(TIMEOUT));

        assertThat(responses.limit(4)).containsOnly("b:body", "failed");
    }

    @Test
    void aMissingUploadEjectsNoInstance() {
        Stream.of("a", "b").forEach(id -> serve(spec("missing", id)));
        RestClient client = application
                .getBean("client", RestClient.Builder.class)
                .clone()
                .requestInterceptor((request, body, next) -> {
                    throw new NoSuchFileException("upload");
                })
                .build();
        for (int i = 0; i < 12; i++) {
            assertThatThrownBy(
                            () -> client.get().uri("http://missing/").retrieve().body(String.class))
                    .hasRootCauseInstanceOf(NoSuchFileException.class);
        }

        assertThat(post("client", "missing", 4)).containsOnly("a:body", "b:body");
    }

    @Test
    void aRequestIsNotRepeatedIfItsRedirectIsRefused() {
        for (String id : List.of("a", "b")) {
            serve(spec("redirecting", id), exchange -> {
                exchange.getResponseHeaders().add("Location", url(servers.get("target")));
                respond(exchange, 303, "moved");
            });
        }
        serve(spec("target", "target"));
        servers.get("target").stop(0);

        assertThatThrownBy(
                        () -> application.getBean(RestTemplate.class).getForObject("http://redirecting/", String.class))
                .matches(ConnectFailures::isConnectFailure);
        assertThat(received).hasSize(1);
    }

    @Test
    void everyAttemptPassesLaterInterceptorsOnce() {
        serve(spec("signed", "a"));
        serve(
                spec("signed", "b"),
                exchange -> respond(
                        exchange,
                        200,
                        exchange.getRequestHeaders().get("Signed-For").toString()));
        servers.get("a").stop(0);
        RestClient client = application
                .getBean("client", RestClient.Builder.class)
                .clone()
                .requestInterceptor((request, body, next) -> {
                    request.getHeaders().add("Signed-For", request.getURI().toString());
                    return next.execute(request, body);
                })
                .build();

        assertThat(Stream.generate(() ->
                                client.get().uri("http://signed/").retrieve().body(String.class))
                        .limit(4))
                .containsOnly("[" + url(servers.get("b")) + "]");
    }

    @ParameterizedTest
    @CsvSource({"weighted, 2", "expanded, 2", "own-policy, 6"})
    void weightsApplyOnceUnlessTheApplicationHasItsOwnPolicy(String service, int callsOfLight) {
        serve(spec(service, "heavy").withWeight(500).withMetadata("weight", "5")); // as the Eureka API stores it
        serve(spec(service, "light"));

        assertThat(post("client", service, 12)).filteredOn("light:body"::equals).hasSize(callsOfLight);
    }

    @Test
    void anInstanceStartsItsWarmupWithATenthOfItsWeight() {
        serve(spec("warming", "old"));
        serve(spec("warming", "new").withWarmup(Duration.ofHours(1)));

        assertThat(post("client", "warming", 22)).filteredOn("new:body"::equals).hasSize(2);
    }

    @Test
    void callsLeaveAPreferredZoneWhoseInstanceIsDead() {
        serve(spec("zoned", "near").withZone("near"));
        serve(spec("zoned", "far").withZone("far"));
        assertThat(post("client", "zoned", 4)).containsOnly("near:body");

        servers.get("near").stop(0);
        assertThat(post("template", "zoned", 2)).containsOnly("far:body");
        assertThat(post("reactive", "zoned", 6)).containsOnly("far:body");
    }

    @Test
    void aNameFallsBackToLowerCaseOnlyIfItIsUnknown() {
        serve(spec("orderservice", "lower"));
        serve(spec("OrderService", "exact"));

        assertThat(post("client", "ORDERSERVICE", 1)).containsOnly("lower:body");
        assertThat(post("client", "OrderService", 1)).containsOnly("exact:body");
    }

    @Test
    void aServiceHasItsOwnNamespaceAndARefreshableSelector() {
        List<String> colors = List.of("blue", "green");
        colors.forEach(color -> serve(
                InstanceSpec.of(new InstanceKey("shop", "selected", color)).withMetadata("color", color)));
        for (String color : colors) {
            refresh("discovery.services.selected.selector", "color=" + color);
            assertThat(post("client", "selected", 4)).containsOnly(color + ":body");
        }
        assertThat(application.getBean(DiscoveryClient.class).getServices()).contains("selected");
    }

    @Test
    void aNameMayIncludeTheNamespace() {
        serve(spec("namesake", "own"));
        serve(InstanceSpec.of(new InstanceKey("pay", "namesake", "other")));

        assertThat(application.getBean(DiscoveryClient.class).getInstances("pay/namesake"))
                .extracting(instance -> instance.getInstanceId())
                .containsExactly("other");
    }

    @Test
    void onlyTheServiceOfANameFallsBackToLowerCase() {
        serve(InstanceSpec.of(new InstanceKey("Pay", "ledger", "own")));
        serve(InstanceSpec.of(new InstanceKey("pay", "ledger", "other")));

        assertThat(application.getBean(DiscoveryClient.class).getInstances("Pay/LEDGER"))
                .extracting(instance -> instance.getInstanceId())
                .containsExactly("own");
    }

    @Test
    void aServiceCanBeLimitedToItsPassingInstances() {
        serve(spec("strict", "good"));
        serve(spec("strict", "slow").withChecks(List.of(new Check("disk", CheckStatus.WARNING))));
        refresh("discovery.services.strict.passing-only", "true");

        assertThat(post("client", "strict", 4)).containsOnly("good:body");
    }

    @Test
    void weightAndMetadataChangeUnderTheSameLease() {
        long lease = TestApplications.awaitInstance(registry(), "caller").leaseId();
        CloudRegistration own = application.getBean(CloudRegistration.class);
        own.getMetadata().put("load", "3");
        application.getBean(CloudServiceRegistry.class).register(own);
        refresh("instance.weight", "0"); // invalid, and ignored
        refresh("instance.weight", "5");
        refresh("instance.metadata.color", "green");

        await().atMost(TIMEOUT).untilAsserted(() -> {
            Instance instance = TestApplications.awaitInstance(registry(), "caller");
            assertThat(instance.spec().weight()).isEqualTo(5);
            assertThat(instance.spec().metadata()).isEqualTo(Map.of("load", "3", "color", "green"));
            assertThat(instance.leaseId()).isEqualTo(lease);
        });
    }

    private static void refresh(String property, String value) {
        String key = "serviceregistry." + property;
        application.getEnvironment().getPropertySources().addFirst(new MapPropertySource(key, Map.of(key, value)));
        application.publishEvent(new EnvironmentChangeEvent(application, Set.of(key)));
    }

    private static List<String> post(String client, String service, int calls) {
        return Stream.generate(() -> post(client, "http://" + service + "/"))
                .limit(calls)
                .toList();
    }

    private static String post(String client, String url) {
        try {
            return switch (client) {
                case "client" ->
                    application
                            .getBean(client, RestClient.Builder.class)
                            .build()
                            .post()
                            .uri(url)
                            .body("body")
                            .retrieve()
                            .body(String.class);
                case "reactive" ->
                    application
                            .getBean(client, WebClient.Builder.class)
                            .build()
                            .post()
                            .uri(url)
                            .bodyValue("body")
                            .retrieve()
                            .bodyToMono(String.class)
                            .block(TIMEOUT);
                default -> application.getBean(RestTemplate.class).postForObject(url, "body", String.class);
            };
        } catch (RuntimeException e) {
            return "failed";
        }
    }

    private void serve(InstanceSpec spec) {
        serve(
                spec,
                exchange -> respond(
                        exchange,
                        200,
                        spec.key().instanceId()
                                + ':'
                                + new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
    }

    private void serve(InstanceSpec spec, HttpHandler handler) {
        try {
            HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
            server.createContext("/", exchange -> {
                received.add(spec.key().instanceId());
                handler.handle(exchange);
            });
            server.start();
            servers.put(spec.key().instanceId(), server);
            registry().keepRegistered(spec.withEndpoint("http", url(server))).awaitRegistered(TIMEOUT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.getResponseHeaders().add("Connection", "close");
            exchange.sendResponseHeaders(status, body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        }
    }

    private static String url(HttpServer server) {
        return "http://127.0.0.1:" + server.getAddress().getPort() + "/";
    }

    private static InstanceSpec spec(String service, String id) {
        return InstanceSpec.of(InstanceKey.of(service, id));
    }

    private static RegistryClient registry() {
        return application.getBean(RegistryClient.class);
    }

    @EnableAutoConfiguration
    @LoadBalancerClient(name = "own-policy", configuration = OwnPolicy.class)
    static class Caller {
        @Bean
        @LoadBalanced
        RestClient.Builder client() {
            return RestClient.builder().requestFactory(new JdkClientHttpRequestFactory());
        }

        @Bean
        @LoadBalanced
        RestTemplate template() {
            return new RestTemplate();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder reactive() {
            return WebClient.builder();
        }
    }

    static class OwnPolicy {
        @Bean
        RoundRobinLoadBalancer roundRobin(ObjectProvider<ServiceInstanceListSupplier> instances) {
            return new RoundRobinLoadBalancer(instances, "own-policy");
        }
    }
}
