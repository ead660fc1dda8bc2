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
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import org.springframework.context.ConfigurableApplicationContext;

/** End-to-end tests with two typical Spring Boot applications and a real registry. */
@ServiceRegistryTest
class PaymentAndOrderClusterTest {

    @Test
    void noCallFailsWhilePaymentIsRestartedOneByOne(EmbeddedRegistry registry) throws Exception {
        ConfigurableApplicationContext first = payment(registry);
        ConfigurableApplicationContext second = payment(registry);
        try (var order = Applications.start(OrderApplication.class, "order", registry.address())) {
            awaitKnown(order, second);
            try (Callers callers = new Callers(order, "/orders/7", "/reactive-orders/7")) {
                first.close();
                first = payment(registry);
                awaitKnown(order, first);
                second.close();
                second = payment(registry);
                awaitKnown(order, second);
                int soFar = callers.answers();
                await().atMost(Duration.ofMinutes(1))
                        .untilAsserted(() -> assertThat(callers.answers()).isGreaterThan(soFar + 10));
                assertThat(callers.failures()).isEmpty();
            }
        } finally {
            first.close();
            second.close();
        }
    }

    @Test
    void reactiveApplicationsGoOnWithoutTheRegistry() {
        String reactive = "spring.main.web-application-type=reactive";
        EmbeddedRegistry registry = EmbeddedRegistry.start();
        try (var payment = Applications.start(PaymentApplication.class, "payment", registry.address(), reactive);
                var order = Applications.start(OrderApplication.class, "order", registry.address(), reactive)) {
            awaitKnown(order, payment);
            registry.close();
            assertThat(Applications.get(order, "/reactive-orders/7"))
                    .isEqualTo("200 7 charged by 127.0.0.1:" + Applications.port(payment));
        } finally {
            registry.close();
        }
    }

    @Test
    void anApplicationStartsWithoutTheRegistryUnlessItIsRequired() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String nobody = "127.0.0.1:" + silent.getLocalPort();
            try (var payment = Applications.start(PaymentApplication.class, "payment", nobody)) {
                assertThat(Applications.get(payment, "/charges/7")).startsWith("200 7 charged by");
                assertThat(Applications.get(payment, "/actuator/health"))
                        .startsWith("200 ")
                        .contains("\"status\":\"UP\"");
            }
            String required = "serviceregistry.registration.required-within=100ms";
            assertThatThrownBy(() -> Applications.start(PaymentApplication.class, "payment", nobody, required))
                    .hasMessageContaining("serviceregistry.registration.required-within")
                    .hasMessageContaining("is not registered after 100 ms");
        }
    }

    @Test
    void fixedInstancesAreFoundWithoutTheRegistry() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                var order = Applications.start(
                        OrderApplication.class,
                        "order",
                        "127.0.0.1:" + silent.getLocalPort(),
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
        return Applications.start(PaymentApplication.class, "payment", registry.address());
    }

    /** Waits until the caller has discovered the given instance, as a rolling restart does before it continues. */
    private static void awaitKnown(ConfigurableApplicationContext caller, ConfigurableApplicationContext called) {
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions() // the first lookup may time out
                .untilAsserted(
                        () -> assertThat(caller.getBean(DiscoveryClient.class).getInstances("payment"))
                                .extracting(ServiceInstance::getPort)
                                .contains(Applications.port(called)));
    }
}
