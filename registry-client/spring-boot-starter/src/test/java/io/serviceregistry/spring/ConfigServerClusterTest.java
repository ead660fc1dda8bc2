package io.serviceregistry.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpServer;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.spring.payment.PaymentApplication;
import io.serviceregistry.test.ServiceRegistryTest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;

/** Verifies that the real Spring Cloud Config client finds its server in the registry before the application context exists. */
@ServiceRegistryTest
@Tag("long-form")
class ConfigServerClusterTest {

    @ParameterizedTest
    @ValueSource(strings = {"spring.config.import=configserver:", "spring.cloud.bootstrap.enabled=true"})
    void theConfigServerIsFoundAtTheStartAndAfterItHasMoved(String bootstrap, EmbeddedRegistry registry)
            throws IOException {
        HttpServer first = configServer("first");
        HttpServer second = configServer("second");
        try (var client = RegistryClient.builder().addresses(registry.address()).build();
                var registered = client.keepRegistered(instance(first))) {
            registered.awaitRegistered(Duration.ofMinutes(1));
            try (var application = TestApplications.start(
                    PaymentApplication.class,
                    "configured",
                    registry.address(),
                    bootstrap,
                    "spring.main.web-application-type=none",
                    "spring.cloud.config.enabled=true",
                    "spring.cloud.config.discovery.enabled=true",
                    "spring.cloud.config.fail-fast=true",
                    "serviceregistry.registration.drain=0",
                    "serviceregistry.instance.port=${remote.port}")) {
                assertThat(application.getEnvironment().getProperty("remote.name"))
                        .isEqualTo("first");
                assertThat(TestApplications.awaitInstance(client, "configured")
                                .key()
                                .instanceId())
                        .isEqualTo("127.0.0.1:9000");

                client.register(instance(second));
                await().atMost(Duration.ofMinutes(1))
                        .ignoreExceptions() // the first lookup may time out
                        .untilAsserted(() -> assertThat(application
                                        .getBean(DiscoveryClient.class)
                                        .getInstances("configserver"))
                                .extracting(ServiceInstance::getPort)
                                .containsExactly(second.getAddress().getPort()));
                application.publishEvent(new HeartbeatEvent(this, "moved"));
                application.getBean(ContextRefresher.class).refresh();

                assertThat(application.getEnvironment().getProperty("remote.name"))
                        .isEqualTo("second");
            }
        } finally {
            first.stop(0);
            second.stop(0);
        }
    }

    private static InstanceSpec instance(HttpServer server) {
        return InstanceSpec.of(
                "configserver", "c1", "http://127.0.0.1:" + server.getAddress().getPort());
    }

    private static HttpServer configServer(String name) throws IOException {
        byte[] body = """
                {"name": "configured", "profiles": ["default"],
                 "propertySources": [{"name": "remote", "source": {"remote.name": "%s", "remote.port": 9000}}]}
                """.formatted(name).getBytes(UTF_8);
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        server.start();
        return server;
    }
}
