package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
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
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.HistoryEntry;
import io.serviceregistry.proto.v1.IncidentServiceGrpc;
import io.serviceregistry.proto.v1.SearchHistoryRequest;
import io.serviceregistry.spring.payment.PaymentApplication;
import io.serviceregistry.test.ServiceRegistryTest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.EventListener;
import org.springframework.core.env.Environment;

/** Tests the statuses that the registry receives during the lifecycle of a Spring application. */
@ServiceRegistryTest
class ApplicationRegistrationClusterTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @Test
    void aClosingApplicationDrainsUntilItDeregisters(EmbeddedRegistry registry) {
        List<EffectiveStatus> observed = new CopyOnWriteArrayList<>();
        WatchListener listener = new WatchListener() {
            @Override
            public void changed(InstanceChanges changes, WatchedInstances current) {
                current.all().forEach(instance -> observed.add(instance.status()));
            }
        };
        try (var client = RegistryClient.builder().addresses(registry.address()).build();
                var watch = client.watch(WatchQuery.of("closing").withFilter(InstanceFilter.ALL), listener)) {
            watch.awaitSynced(TIMEOUT);
            try (var application = TestApplications.start(
                    PaymentApplication.class,
                    "closing",
                    registry.address(),
                    "management.server.port=0",
                    "management.server.address=127.0.0.1",
                    "spring.main.lazy-initialization=true")) {
                application.getBean(ContextRefresher.class).refresh();
                awaitHealthy(client, "closing", "127.0.0.1:" + TestApplications.port(application));
            }
            await().atMost(TIMEOUT).untilAsserted(() -> {
                assertThat(watch.current().all()).isEmpty();
                assertThat(observed).contains(EffectiveStatus.DRAINING);
            });
            assertThat(observed).endsWith(EffectiveStatus.DRAINING);
        }
        assertThat(deregistrations(registry, "closing")).containsExactly("");
    }

    @Test
    @Tag("long-form")
    void aStartThatFailsBecauseOfTheShutdownIsNoCrash(EmbeddedRegistry registry) {
        try (var application = startFailing(registry, "interrupted")) {
            application.addApplicationListener(event -> {
                if (event instanceof ContextClosedEvent) {
                    application.publishEvent(new ApplicationFailedEvent(
                            new SpringApplication(), new String[0], application, new IllegalStateException()));
                }
            });
        }
        assertThat(deregistrations(registry, "interrupted")).containsExactly("");
    }

    @Test
    void aRunnerThatThrowsIsACrash(EmbeddedRegistry registry) {
        assertThatThrownBy(() -> startFailing(registry, "runner")).hasMessageContaining("secret");
        assertThat(deregistrations(registry, "runner"))
                .containsExactly("crashed: the application failed to start: java.lang.IllegalStateException");
    }

    @Test
    @Tag("long-form")
    void aRefreshThatFailsAfterTheRegistrationIsACrash(EmbeddedRegistry registry) {
        assertThatThrownBy(() -> startFailing(registry, "refresh")).hasMessageContaining("secret");
        assertThat(deregistrations(registry, "refresh")).containsExactly("crashed: the application failed to start");
    }

    @Test
    @Tag("long-form")
    void anExitCodeAndABrokenLivenessAreCrashes(EmbeddedRegistry registry) {
        assertThat(SpringApplication.exit(startFailing(registry, "exit"), () -> 3))
                .isEqualTo(3);
        assertThat(deregistrations(registry, "exit")).containsExactly("crashed: exit code 3");

        try (var application = startFailing(registry, "broken")) {
            AvailabilityChangeEvent.publish(application, LivenessState.BROKEN);
        }
        assertThat(deregistrations(registry, "broken")).containsExactly("crashed: the liveness state was BROKEN");
    }

    @Test
    void aStoppedApplicationIsNotFoundUntilItIsStartedAgain(EmbeddedRegistry registry) {
        try (var application = TestApplications.start(
                PaymentApplication.class, "stopping", registry.address(), "serviceregistry.registration.drain=0s")) {
            RegistryClient client = application.getBean(RegistryClient.class);
            awaitHealthy(client, "stopping", "127.0.0.1:" + TestApplications.port(application));
            application.stop();
            awaitHealthy(client, "stopping");
            assertThat(deregistrations(registry, "stopping")).containsExactly("");
            application.start();
            awaitHealthy(client, "stopping", "127.0.0.1:" + TestApplications.port(application));
        }
    }

    @Test
    @Timeout(300)
    @Tag("long-form")
    void laterReadinessEventsDoNotWaitForTheRegistry() {
        EmbeddedRegistry registry = EmbeddedRegistry.start();
        try (var application = TestApplications.start(
                PaymentApplication.class,
                "payment",
                registry.address(),
                "serviceregistry.registration.enabled=false")) {
            var registrations = new LocalRegistrations(
                    application.getBean(RegistryClient.class), Duration.ZERO, Duration.ofDays(1));
            var reporter = new ApplicationStatusReporter(registrations, () -> {}, application);
            var registration = registrations.register(InstanceSpec.of("payment", "p1", "http://127.0.0.1:1"));
            reporter.report(new AvailabilityChangeEvent<>(this, ReadinessState.ACCEPTING_TRAFFIC));
            registry.close();
            reporter.report(new AvailabilityChangeEvent<>(this, ReadinessState.REFUSING_TRAFFIC));
            reporter.report(new AvailabilityChangeEvent<>(this, ReadinessState.ACCEPTING_TRAFFIC));
            assertThat(registration.state().isFinal()).isFalse();
        } finally {
            registry.close();
        }
    }

    @Test
    @Tag("long-form")
    void aReplacedApplicationIsDownUntilItHasReclaimedItsId(EmbeddedRegistry registry) {
        try (var application = TestApplications.start(
                        PaymentApplication.class,
                        "replaced",
                        registry.address(),
                        "serviceregistry.instance.id=p1",
                        "serviceregistry.instance.ttl=3s",
                        "serviceregistry.registration.drain=0s");
                var client =
                        RegistryClient.builder().addresses(registry.address()).build()) {
            awaitHealthy(client, "replaced", "p1");
            try (var replacement = client.keepRegistered(InstanceSpec.of("replaced", "p1", "http://127.0.0.1:1"))) {
                await().atMost(TIMEOUT)
                        .untilAsserted(() -> assertThat(TestApplications.get(application, "/actuator/health"))
                                .startsWith("503"));
            }
            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(TestApplications.get(application, "/actuator/health"))
                            .startsWith("200"));
            awaitHealthy(client, "replaced", "p1");
        }
    }

    @Test
    void aChangedAddressReplacesTheRegistrationWithoutAGap(EmbeddedRegistry registry) {
        try (var client = RegistryClient.builder().addresses(registry.address()).build()) {
            var registrations = new LocalRegistrations(client, Duration.ZERO, TIMEOUT);
            var first = registrations.register(InstanceSpec.of("moving", "p1", "http://127.0.0.1:1"));
            long revision = first.awaitRegistered(TIMEOUT).revision();
            var second = registrations.register(InstanceSpec.of("moving", "p1", "http://127.0.0.1:2"));

            assertThat(second.awaitRegistered(TIMEOUT).revision())
                    .as("no removal in between")
                    .isEqualTo(revision + 1);
            await().atMost(TIMEOUT).until(() -> first.state().isFinal());
            assertThat(client.getInstance(second.spec().key()).instance().spec().endpoints())
                    .isEqualTo(second.spec().endpoints());
        }
    }

    private static ConfigurableApplicationContext startFailing(EmbeddedRegistry registry, String phase) {
        return TestApplications.start(
                PaymentApplication.class,
                phase,
                registry.address(),
                "spring.main.sources=" + Failure.class.getName(),
                "serviceregistry.registration.required-within=1m",
                "serviceregistry.registration.drain=0s");
    }

    /** Fails the start of an application in the phase that its name gives, after it has registered. */
    static final class Failure implements ApplicationRunner {
        private final String phase;

        Failure(Environment environment) {
            this.phase = environment.getRequiredProperty("spring.application.name");
        }

        @EventListener
        void registered(InstanceRegisteredEvent<?> event) {
            failIn("refresh");
        }

        @Override
        public void run(ApplicationArguments arguments) {
            failIn("runner");
        }

        private void failIn(String current) {
            if (phase.equals(current)) {
                throw new IllegalStateException("secret");
            }
        }
    }

    /** Returns the details of a service's deregistrations in the history. */
    private static List<String> deregistrations(EmbeddedRegistry registry, String service) {
        try (var client = RegistryClient.builder().addresses(registry.address()).build()) {
            var request = SearchHistoryRequest.newBuilder().setService(service).build();
            return AdminCalls.of(client)
                    .call(IncidentServiceGrpc.getSearchHistoryMethod(), request)
                    .getEntriesList()
                    .stream()
                    .filter(entry -> entry.getReason() == ChangeReason.CHANGE_REASON_DEREGISTERED)
                    .map(HistoryEntry::getDetail)
                    .toList();
        }
    }

    private static void awaitHealthy(RegistryClient client, String service, String... ids) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(
                                client.discover(ServiceQuery.of(service)).instances())
                        .extracting(instance -> instance.key().instanceId())
                        .containsExactly(ids));
    }
}
