package io.serviceregistry.spring;

import static io.serviceregistry.client.EffectiveStatus.DOWN;
import static io.serviceregistry.client.EffectiveStatus.OUT_OF_SERVICE;
import static io.serviceregistry.client.EffectiveStatus.UP;
import static io.serviceregistry.spring.TestApplications.awaitStatuses;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.ConsumerPage;
import io.serviceregistry.client.ConsumersQuery;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.InvalidFieldException;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.test.ServiceRegistryTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.DefaultServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.context.event.EventListener;

/** Tests the behavior that Spring Cloud projects expect from a discovery starter. */
@ServiceRegistryTest
class SpringCloudContractClusterTest {
    private static final String NO_DRAIN = "serviceregistry.registration.drain=0";
    private static final String NO_WEB = "spring.main.web-application-type=none";

    @ParameterizedTest
    @CsvSource({"reports, unused=, reports", "My Reports, unused=, ''", "a, serviceregistry.reported-service=b, b"})
    void anApplicationThatOnlyDiscoversReportsItsName(
            String name, String property, String listed, EmbeddedRegistry registry) {
        try (var application = TestApplications.start(
                Recorder.class,
                name,
                registry.address(),
                NO_WEB,
                "serviceregistry.registration.enabled=false",
                property)) {
            String service = "called-by-" + listed;
            application.getBean(DiscoveryClient.class).getInstances(service);

            assertThat(application
                            .getBean(RegistryClient.class)
                            .listConsumers(ConsumersQuery.of(service))
                            .consumers())
                    .extracting(ConsumerPage.Usage::reportedService)
                    .containsExactly(listed);
        }
    }

    @Test
    void theStatusFollowsActuatorHealthAndTheServiceRegistryEndpoint(EmbeddedRegistry registry, @TempDir Path directory)
            throws IOException {
        Path disk = directory.resolve("disk"); // the disk space indicator is DOWN while this is missing
        try (var application = TestApplications.start(
                Recorder.class,
                "shop",
                registry.address(),
                NO_DRAIN,
                "serviceregistry.registration.health-interval=50ms",
                "management.health.diskspace.path=" + disk,
                "management.health.diskspace.threshold=1B",
                "management.endpoint.health.probes.enabled=true",
                "management.endpoints.web.exposure.include=health,serviceregistry")) {
            RegistryClient client = application.getBean(RegistryClient.class);
            awaitStatuses(client, "shop", DOWN);
            InstanceKey key = application
                    .getBean(LocalRegistrations.class)
                    .all()
                    .get(0)
                    .spec()
                    .key();
            client.update(InstanceUpdate.of(key).withStatus(ReportedStatus.UP));
            awaitStatuses(client, "shop", DOWN);
            Files.createDirectory(disk);
            awaitStatuses(client, "shop", UP);

            String endpoint = "/actuator/serviceregistry";
            assertThat(TestApplications.post(application, endpoint, "{\"status\": \"OUT_OF_SERVICE\"}"))
                    .startsWith("20");
            awaitStatuses(client, "shop", OUT_OF_SERVICE);
            assertThat(TestApplications.get(application, endpoint)).isEqualTo("200 OUT_OF_SERVICE");

            Files.delete(disk);
            TestApplications.post(application, endpoint, "{\"status\": \"up\"}");
            awaitStatuses(client, "shop", DOWN);
        }
    }

    @Test
    void eventsAndCallbacksComeInSpringCloudsOrder(EmbeddedRegistry registry) {
        Recorder recorder;
        try (var application = TestApplications.start(
                Recorder.class,
                "events",
                registry.address(),
                NO_DRAIN,
                "spring.cloud.service-registry.auto-registration.fail-fast=true",
                "serviceregistry.discovery.heartbeat-interval=50ms",
                "management.server.port=0",
                "management.server.address=127.0.0.1",
                "management.endpoints.web.base-path=/manage")) {
            recorder = application.getBean(Recorder.class);
            Registration own = application.getBean(Registration.class);
            assertThat(own.getUri()).hasToString("http://127.0.0.1:" + TestApplications.port(application));
            String managementPort = application.getEnvironment().getProperty("local.management.port");

            await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> {
                assertThat(recorder.heartbeats).hasSizeGreaterThan(1).doesNotHaveDuplicates();
                assertThat(application.getBean(DiscoveryClient.class).getInstances("events"))
                        .singleElement()
                        .satisfies(found -> {
                            assertThat(found.getInstanceId()).isEqualTo(own.getInstanceId());
                            assertThat(found.getMetadata())
                                    .containsEntry("added", "by a listener")
                                    .containsEntry("management.port", managementPort)
                                    .containsEntry("management.context-path", "/manage");
                        });
            });
        }
        assertThat(recorder.calls)
                .containsExactly(
                        "pre-registered", "before start", "after start", "registered", "before stop", "after stop");
    }

    @Test
    void supportsManualRegistration(EmbeddedRegistry registry) {
        try (var client = RegistryClient.builder().addresses(registry.address()).build()) {
            try (var application = TestApplications.start(
                    Recorder.class,
                    "manual",
                    registry.address(),
                    NO_WEB,
                    NO_DRAIN,
                    "serviceregistry.instance.port=9000",
                    "spring.cloud.service-registry.auto-registration.enabled=false")) {
                ServiceRegistry<Registration> services = application.getBean(CloudServiceRegistry.class);
                Registration own = application.getBean(Registration.class);
                assertThat(services.<String>getStatus(own)).isEqualTo("UNKNOWN");

                services.register(own);
                services.register(new Sidecar());
                awaitStatuses(client, "manual", UP);
                assertThat(TestApplications.awaitInstance(client, "sidecar")
                                .spec()
                                .endpoints()
                                .get(0)
                                .uri())
                        .isEqualTo("https://127.0.0.1:9001");

                services.deregister(own);
                awaitStatuses(client, "manual");
            }
            awaitStatuses(client, "sidecar");
        }
    }

    @Test
    void aRejectedInstanceFailsTheStartup(EmbeddedRegistry registry) {
        try (var client = RegistryClient.builder().addresses(registry.address()).build()) {
            LocalRegistrations registrations = new LocalRegistrations(client, Duration.ZERO, Duration.ofMinutes(1));
            registrations.register(InstanceSpec.of("invalid", "x".repeat(1_000), "http://127.0.0.1:1"));

            assertThatThrownBy(registrations::awaitRegistered).isInstanceOf(InvalidFieldException.class);
        }
    }

    static final class Sidecar extends DefaultServiceInstance implements Registration {
        Sidecar() {
            super("s1", "sidecar", "127.0.0.1", 9001, true);
        }
    }

    @EnableAutoConfiguration
    static class Recorder implements RegistrationLifecycle<Registration> {
        final List<String> calls = new CopyOnWriteArrayList<>();
        final List<Object> heartbeats = new CopyOnWriteArrayList<>();

        @EventListener
        void preRegistered(InstancePreRegisteredEvent event) {
            calls.add("pre-registered");
            event.getRegistration().getMetadata().put("added", "by a listener");
        }

        @EventListener(InstanceRegisteredEvent.class)
        void registered() {
            calls.add("registered");
        }

        @EventListener
        void heartbeat(HeartbeatEvent event) {
            heartbeats.add(event.getValue());
        }

        @Override
        public void postProcessBeforeStartRegister(Registration registration) {
            calls.add("before start");
        }

        @Override
        public void postProcessAfterStartRegister(Registration registration) {
            calls.add("after start");
        }

        @Override
        public void postProcessBeforeStopRegister(Registration registration) {
            calls.add("before stop");
        }

        @Override
        public void postProcessAfterStopRegister(Registration registration) {
            calls.add("after stop");
        }
    }
}
