package io.serviceregistry.client.metrics;

import static io.serviceregistry.client.testkit.LongAwait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceNotFoundException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceWatch;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.WatchQuery;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the Micrometer metrics of a client that is connected to a real registry. */
class RegistryClientMetricsIntegrationTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int METERS = 30;
    private static final int METERS_PER_METHOD = 5;

    private static final EmbeddedRegistry REGISTRY = EmbeddedRegistry.start();

    private final RegistryClient client = RegistryClient.builder()
            .name("shop")
            .addresses(REGISTRY.address())
            .callDeadline(TIMEOUT)
            .attemptTimeout(TIMEOUT) // the tests count attempts
            .build();
    private final MeterRegistry meters = new SimpleMeterRegistry();
    private final RegistryClientMetrics metrics = new RegistryClientMetrics(client, Tags.of("zone", "eu-1"));

    @AfterAll
    static void stopRegistry() {
        REGISTRY.close();
    }

    @AfterEach
    void closeClient() {
        metrics.close();
        client.close();
    }

    @Test
    void countsRegistrationsAndRenewals() {
        metrics.bindTo(meters);
        assertThat(value("registry.client.registrations", "state", "registered"))
                .isZero();
        Registration registration = keepRegistered("p1");
        registration.awaitRegistered(TIMEOUT);
        await().untilAsserted(() -> {
            assertThat(value("registry.client.renewals", "outcome", "renewed")).isGreaterThanOrEqualTo(2);
            assertThat(value("registry.client.renewals.sent")).isGreaterThanOrEqualTo(2);
            assertThat(value("registry.client.registrations", "state", "registered"))
                    .isEqualTo(1);
        });
        assertThat(value("registry.client.leases")).isEqualTo(1);
        assertThat(calls("Register", "ok").count()).isEqualTo(1);
        assertThat(calls("Register", "ok").totalTime(TimeUnit.NANOSECONDS)).isPositive();
        assertThat(value("registry.client.call.attempts", "method", "Register")).isEqualTo(1);

        registration.close();
        assertThat(value("registry.client.registrations.ended", "state", "closed"))
                .isEqualTo(1);
        assertThat(value("registry.client.leases")).isZero();
        await().untilAsserted(() -> assertThat(value("registry.client.registrations", "state", "registered"))
                .isZero());
    }

    @Test
    void countsAReplacedRegistrationAsFenced() {
        metrics.bindTo(meters);
        keepRegistered("p1").awaitRegistered(TIMEOUT);
        client.register(spec("p1"));
        await().untilAsserted(() -> assertThat(value("registry.client.registrations", "state", "fenced"))
                .isEqualTo(1));
        assertThat(value("registry.client.renewals", "outcome", "replaced")).isEqualTo(1);
        assertThat(value("registry.client.reregistrations")).isZero();
    }

    @Test
    void countsLostLeasesAndReRegistrations() {
        metrics.bindTo(meters);
        keepRegistered("p1").awaitRegistered(TIMEOUT);
        client.deregister(InstanceKey.of("payments", "p1"));
        await().untilAsserted(() ->
                assertThat(value("registry.client.reregistrations")).isEqualTo(1));
        assertThat(value("registry.client.leases.lost")).isEqualTo(1);
        assertThat(value("registry.client.renewals", "outcome", "unknown")).isEqualTo(1);
    }

    @Test
    void callsThatFailCountByTheirOutcome() {
        metrics.bindTo(meters);
        assertThatThrownBy(() -> client.getInstance(InstanceKey.of("payments", "nobody")))
                .isInstanceOf(InstanceNotFoundException.class);
        assertThat(calls("GetInstance", "not_applied").count()).isEqualTo(1);
        assertThat(calls("GetInstance", "ok").count()).isZero();
    }

    @Test
    void countsRetriesToAnUnreachableNode() {
        String unusedAddress = "127.0.0.1:" + FreePorts.find(1).get(0);
        try (RegistryClient lost = RegistryClient.builder()
                        .addresses(unusedAddress)
                        .learnMembers(false)
                        .callDeadline(TIMEOUT)
                        .build();
                RegistryClientMetrics lostMetrics = new RegistryClientMetrics(lost)) {
            lostMetrics.bindTo(meters);

            // A call to a specific node fails after three attempts, not at its deadline.
            assertThatThrownBy(() -> AdminCalls.of(lost).at(unusedAddress).call(AdminServiceGrpc.getStatusMethod()))
                    .isInstanceOf(UnavailableException.class);

            assertThat(calls("Status", "not_applied").count()).isEqualTo(1);
            assertThat(calls("Status", "ok").count()).isZero();
            assertThat(value("registry.client.call.retries", "method", "Status"))
                    .isEqualTo(2);
            assertThat(value("registry.client.call.attempts", "method", "Status"))
                    .isEqualTo(3);
        }
    }

    @Test
    void reportsViewStateAndAgeDuringAnOutage() {
        try (EmbeddedRegistry leaving = EmbeddedRegistry.start();
                RegistryClient client =
                        RegistryClient.builder().addresses(leaving.address()).build();
                RegistryClientMetrics metrics = new RegistryClientMetrics(client);
                ServiceView view = client.view(ViewQuery.of("payments"));
                InstanceWatch watch = client.watch(WatchQuery.of("payments"));
                ServiceViewMetrics viewMetrics = new ServiceViewMetrics(client, view)) {
            metrics.bindTo(meters);
            viewMetrics.bindTo(meters);
            view.awaitSynced(TIMEOUT);
            watch.awaitSynced(TIMEOUT);
            client.register(spec("p1"));
            await().untilAsserted(() -> assertThat(meters.get("registry.client.view.instances")
                            .tags("service", "payments", "namespace", "default", "healthy", "true")
                            .gauge()
                            .value())
                    .isEqualTo(1));
            assertThat(meters.get("registry.client.view.following").gauge().value())
                    .isEqualTo(1);
            assertThat(value("registry.client.views", "state", "following")).isEqualTo(1);
            assertThat(value("registry.client.watches", "state", "following")).isEqualTo(1);
            assertThat(value("registry.client.views.source", "source", "registry"))
                    .isEqualTo(1);
            assertThat(value("registry.client.streams.opened")).isEqualTo(2);

            leaving.close();
            await().untilAsserted(() -> {
                assertThat(value("registry.client.views", "state", "connecting"))
                        .isEqualTo(1);
                assertThat(value("registry.client.watches", "state", "connecting"))
                        .isEqualTo(1);
                assertThat(value("registry.client.streams.reconnects")).isPositive();
                assertThat(meters.get("registry.client.view.following").gauge().value())
                        .isZero();
            });
            assertThat(value("registry.client.views", "state", "following")).isZero();
            assertThat(value("registry.client.views.source", "source", "registry"))
                    .as("the view keeps its last data")
                    .isEqualTo(1);
            double age = value("registry.client.views.oldest.age");
            await().untilAsserted(() -> {
                assertThat(value("registry.client.views.oldest.age")).isGreaterThan(Math.max(age, 1));
                assertThat(meters.get("registry.client.view.age").timeGauge().value(TimeUnit.SECONDS))
                        .isGreaterThan(Math.max(age, 1));
            });
            view.close();
            await().untilAsserted(() -> assertThat(value("registry.client.views", "state", "connecting"))
                    .isZero());
        }
    }

    @Test
    void everyMetricIsRegisteredAndDescribed() {
        metrics.bindTo(meters);
        client.discover(ServiceQuery.of("payments"));
        try (ServiceView view = client.view(ViewQuery.of("payments"));
                ServiceViewMetrics viewMetrics = new ServiceViewMetrics(client, view)) {
            viewMetrics.bindTo(meters);
            Set<String> names = Arrays.stream(ClientMetric.values())
                    .map(ClientMetric::meter)
                    .collect(Collectors.toSet());
            assertThat(meters.getMeters())
                    .extracting(meter -> meter.getId().getName())
                    .containsAll(names)
                    .allMatch(names::contains);
            assertThat(meters.getMeters())
                    .extracting(Meter::getId)
                    .allSatisfy(id -> assertThat(id.getDescription()).isNotBlank())
                    .allSatisfy(id -> assertThat(id.getTag("client")).isEqualTo("shop"));
            assertThat(meters.getMeters())
                    .filteredOn(meter -> meter.getId().getTag("service") == null)
                    .as("without the names of services")
                    .allSatisfy(meter -> assertThat(meter.getId().getTag("zone"))
                            .as("the application's own tag")
                            .isEqualTo("eu-1"));
        }
    }

    @Test
    void theMetersOfAMethodAppearWithItsFirstCall() {
        metrics.bindTo(meters);
        assertThat(meters.find("registry.client.calls")
                        .tag("method", "Discover")
                        .meters())
                .isEmpty();
        client.discover(ServiceQuery.of("payments"));
        // The client also asks for the members by itself.
        assertThat(meters.getMeters())
                .filteredOn(meter -> !"ListMembers".equals(meter.getId().getTag("method")))
                .hasSize(METERS + METERS_PER_METHOD);
        metrics.bindTo(meters);
        client.discover(ServiceQuery.of("payments"));
        assertThat(calls("Discover", "ok").count()).as("bound once").isEqualTo(2);
    }

    @Test
    void closeRemovesTheMetersAndAllowsRebinding() {
        metrics.bindTo(meters);
        client.discover(ServiceQuery.of("payments"));
        Timer gone = calls("Discover", "ok");
        metrics.close();
        assertThat(meters.getMeters()).isEmpty();
        client.discover(ServiceQuery.of("payments"));
        assertThat(gone.count()).as("of the call before").isEqualTo(1);
        metrics.bindTo(meters);
        client.discover(ServiceQuery.of("payments"));
        assertThat(calls("Discover", "ok").count()).isEqualTo(1);
    }

    private Registration keepRegistered(String id) {
        return client.keepRegistered(spec(id));
    }

    private static InstanceSpec spec(String id) {
        return InstanceSpec.of("payments", id, "http://127.0.0.1:8001")
                .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(1)));
    }

    private Timer calls(String method, String outcome) {
        return meters.get("registry.client.calls")
                .tags("method", method, "outcome", outcome)
                .timer();
    }

    private double value(String name, String... tags) {
        return meters.get(name).tags(tags).meter().measure().iterator().next().getValue();
    }
}
