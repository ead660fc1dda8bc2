package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.InstanceChanges;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.WatchedInstances;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.spring.payment.PaymentApplication;
import io.serviceregistry.test.ServiceRegistryTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.context.refresh.ContextRefresher;

/** Tests the statuses that the registry receives during the lifecycle of a Spring application. */
@ServiceRegistryTest
class ApplicationRegistrationClusterTest {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @Test
    void anApplicationThatClosesIsDrainingUntilItIsGone(EmbeddedRegistry registry) {
        List<EffectiveStatus> heard = new CopyOnWriteArrayList<>();
        WatchListener listener = new WatchListener() {
            @Override
            public void changed(InstanceChanges changes, WatchedInstances current) {
                current.all().forEach(instance -> heard.add(instance.status()));
            }
        };
        try (var client = RegistryClient.builder().addresses(registry.address()).build();
                var watch = client.watch(WatchQuery.of("closing").withFilter(InstanceFilter.ALL), listener)) {
            watch.awaitSynced(PATIENCE);
            try (var application = Applications.start(
                    PaymentApplication.class,
                    "closing",
                    registry.address(),
                    "management.server.port=0",
                    "management.server.address=127.0.0.1",
                    "spring.main.lazy-initialization=true")) {
                application.getBean(ContextRefresher.class).refresh();
                awaitHealthy(client, "closing", "127.0.0.1:" + Applications.port(application));
            }
            await().atMost(PATIENCE).untilAsserted(() -> {
                assertThat(watch.current().all()).isEmpty();
                assertThat(heard).contains(EffectiveStatus.DRAINING);
            });
            assertThat(heard).endsWith(EffectiveStatus.DRAINING);
        }
    }

    @Test
    void aStoppedApplicationIsNotFoundUntilItIsStartedAgain(EmbeddedRegistry registry) {
        try (var application = Applications.start(
                PaymentApplication.class, "stopping", registry.address(), "serviceregistry.registration.drain=0s")) {
            RegistryClient client = application.getBean(RegistryClient.class);
            awaitHealthy(client, "stopping", "127.0.0.1:" + Applications.port(application));
            application.stop();
            awaitHealthy(client, "stopping");
            application.start();
            awaitHealthy(client, "stopping", "127.0.0.1:" + Applications.port(application));
        }
    }

    @Test
    @Timeout(300)
    void whoeverSaysReadyAgainDoesNotWaitForTheRegistry() {
        EmbeddedRegistry registry = EmbeddedRegistry.start();
        try (var application = Applications.start(
                PaymentApplication.class,
                "payment",
                registry.address(),
                "serviceregistry.registration.enabled=false")) {
            var registrations =
                    new Registrations(application.getBean(RegistryClient.class), Duration.ZERO, Duration.ofDays(1));
            var patient = new ApplicationStatus(registrations, () -> {}, application);
            var registration = registrations.register(InstanceSpec.of("payment", "p1", "http://127.0.0.1:1"));
            patient.report(new AvailabilityChangeEvent<>(this, ReadinessState.ACCEPTING_TRAFFIC));
            registry.close();
            patient.report(new AvailabilityChangeEvent<>(this, ReadinessState.REFUSING_TRAFFIC));
            patient.report(new AvailabilityChangeEvent<>(this, ReadinessState.ACCEPTING_TRAFFIC));
            assertThat(registration.state().isFinal()).isFalse();
        } finally {
            registry.close();
        }
    }

    private static void awaitHealthy(RegistryClient client, String service, String... ids) {
        await().atMost(PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(
                                client.discover(ServiceQuery.of(service)).instances())
                        .extracting(instance -> instance.key().instanceId())
                        .containsExactly(ids));
    }
}
