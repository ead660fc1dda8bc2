package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.spring.order.OrderApplication;
import io.serviceregistry.spring.payment.PaymentApplication;
import io.serviceregistry.test.ServiceRegistryTest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;

/** End-to-end tests with two typical Spring Boot applications and a real registry. */
@ServiceRegistryTest
@Tag("long-form")
class PaymentAndOrderClusterTest {

    @Test
    void noCallFailsDuringARollingRestart(EmbeddedRegistry registry) throws Exception {
        ConfigurableApplicationContext first = payment(registry);
        ConfigurableApplicationContext second = payment(registry);
        try (var order = TestApplications.start(OrderApplication.class, "order", registry.address())) {
            awaitDiscovered(order, second);
            try (ContinuousHttpLoad callers = new ContinuousHttpLoad(order, "/orders/7", "/reactive-orders/7")) {
                first.close();
                first = payment(registry);
                awaitDiscovered(order, first);
                second.close();
                second = payment(registry);
                awaitDiscovered(order, second);
                int soFar = callers.responses();
                await().atMost(Duration.ofMinutes(1))
                        .untilAsserted(() -> assertThat(callers.responses()).isGreaterThan(soFar + 10));
                assertThat(callers.failures()).isEmpty();
            }
        } finally {
            first.close();
            second.close();
        }
    }

    @Test
    void reactiveApplicationsSurviveARegistryOutage() {
        String reactive = "spring.main.web-application-type=reactive";
        EmbeddedRegistry registry = EmbeddedRegistry.start();
        try (var payment = TestApplications.start(PaymentApplication.class, "payment", registry.address(), reactive);
                var order = TestApplications.start(OrderApplication.class, "order", registry.address(), reactive)) {
            awaitDiscovered(order, payment);
            registry.close();
            assertThat(TestApplications.get(order, "/reactive-orders/7"))
                    .isEqualTo("200 7 charged by 127.0.0.1:" + TestApplications.port(payment));
        } finally {
            registry.close();
        }
    }

    @Test
    void anApplicationStartsWithoutTheRegistryUnlessItIsRequired() throws IOException {
        try (ServerSocket unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String deadAddress = "127.0.0.1:" + unresponsive.getLocalPort();
            try (var payment = TestApplications.start(PaymentApplication.class, "payment", deadAddress)) {
                assertThat(TestApplications.get(payment, "/charges/7")).startsWith("200 7 charged by");
                assertThat(TestApplications.get(payment, "/actuator/health"))
                        .startsWith("200 ")
                        .contains("\"status\":\"UP\"");
            }
            String required = "serviceregistry.registration.required-within=100ms";
            assertThatThrownBy(() -> TestApplications.start(PaymentApplication.class, "payment", deadAddress, required))
                    .hasMessageContaining("serviceregistry.registration.required-within")
                    .hasMessageContaining("is not registered after 100 ms");
        }
    }

    @Test
    void fixedInstancesAreFoundWithoutTheRegistry() throws IOException {
        try (ServerSocket unresponsive = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                var order = TestApplications.start(
                        OrderApplication.class,
                        "order",
                        "127.0.0.1:" + unresponsive.getLocalPort(),
                        "serviceregistry.registration.enabled=false",
                        "spring.cloud.discovery.client.simple.instances.bank[0].uri=http://bank.example:80")) {
            assertThat(order.getBean(DiscoveryClient.class).getInstances("bank"))
                    .hasSize(1);
            assertThat(order.getBean(ReactiveDiscoveryClient.class)
                            .getInstances("bank")
                            .toIterable())
                    .hasSize(1);
        }
    }

    private static ConfigurableApplicationContext payment(EmbeddedRegistry registry) {
        return TestApplications.start(PaymentApplication.class, "payment", registry.address());
    }

    /** Waits until the caller has discovered the given instance, as a rolling restart does before it continues. */
    private static void awaitDiscovered(ConfigurableApplicationContext caller, ConfigurableApplicationContext called) {
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions() // the first lookup may time out
                .untilAsserted(
                        () -> assertThat(caller.getBean(DiscoveryClient.class).getInstances("payment"))
                                .extracting(ServiceInstance::getPort)
                                .contains(TestApplications.port(called)));
    }
}
