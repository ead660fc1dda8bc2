package io.serviceregistry.node.api.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.api.CatalogSources;
import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.operation.DiscoveryOperations.EmptyReason;
import io.serviceregistry.node.api.operation.DiscoveryOperations.HealthFilter;
import io.serviceregistry.node.api.operation.DiscoveryOperations.ServiceResult;
import io.serviceregistry.node.api.operation.DiscoveryOperations.ServicesResult;
import io.serviceregistry.node.api.operation.DiscoveryQuery.PageRequest;
import io.serviceregistry.node.api.operation.DiscoveryQuery.PreferredZone;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualReadiness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DiscoveryOperationsTest {
    private static final ApiCaller CALLER = AuthFixtures.anonymous(Duration.ofSeconds(1));
    private static final long TTL_MILLIS = Fixtures.TTL_MILLIS;

    private final RecordingWrites log = new RecordingWrites();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final ManualReadiness readiness = new ManualReadiness();
    private final DiscoveryOperations discovery = new DiscoveryOperations(
            "local",
            CatalogSources.of(
                    new ConsistentViewProvider(
                            budget -> CompletableFuture.completedFuture(
                                    log.views().current()),
                            log.views(),
                            OptionalLong::empty,
                            timer),
                    AuthFixtures.open(readiness)));

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    @Test
    void emptyResultReportsAnUnknownService() {
        assertThat(discover("payments", HealthFilter.ALL).emptyReason()).contains(EmptyReason.NO_SUCH_SERVICE);
    }

    @Test
    void emptyResultReportsThatAllLeasesExpired() {
        log.change(registry -> {
            registry.registerMany("payments", 2, TTL_MILLIS, 600_000);
            registry.advance(TTL_MILLIS);
            registry.expireAll();
        });
        assertThat(discover("payments", HealthFilter.HEALTHY).emptyReason()).contains(EmptyReason.ALL_LAPSED);
        assertThat(discover("payments", HealthFilter.ALIVE).emptyReason()).contains(EmptyReason.ALL_LAPSED);
        assertThat(ids(discover("payments", HealthFilter.ALL))).containsExactly("i-0", "i-1");
    }

    @Test
    void emptyResultReportsThatAllAreDraining() {
        log.change(registry -> {
            registry.registerMany("payments", 2, TTL_MILLIS, 60_000);
            registry.apply(Fixtures.updateStatus("payments/i-0", 0, DeclaredInstanceStatus.DRAINING));
            registry.apply(Fixtures.updateStatus("payments/i-1", 0, DeclaredInstanceStatus.OUT_OF_SERVICE));
        });
        SelectedInstances lookup = discover("payments", HealthFilter.HEALTHY);
        assertThat(lookup.emptyReason()).contains(EmptyReason.ALL_DRAINING);
        assertThat(lookup.total()).isEqualTo(2);
        assertThat(ids(discover("payments", HealthFilter.ALIVE))).containsExactly("i-0", "i-1");
    }

    @Test
    void emptyResultReportsThatAllAreFilteredOut() {
        log.change(registry -> {
            registry.registerMany("payments", 2, TTL_MILLIS, 60_000);
            registry.apply(Fixtures.updateStatus("payments/i-0", 0, DeclaredInstanceStatus.DRAINING));
            registry.apply(Fixtures.updateStatus("payments/i-1", 0, DeclaredInstanceStatus.DOWN));
        });
        assertThat(discover("payments", HealthFilter.HEALTHY).emptyReason()).contains(EmptyReason.FILTERED_OUT);
    }

    @Test
    void appliesBothSelectorAndHealthFilter() {
        log.change(registry -> {
            registry.registerMany("payments", 3, TTL_MILLIS, 60_000);
            registry.apply(Fixtures.updateMetadata("payments/i-1", 0, "version", "2"));
            registry.apply(Fixtures.updateMetadata("payments/i-2", 0, "version", "2"));
            registry.apply(Fixtures.updateStatus("payments/i-2", 0, DeclaredInstanceStatus.DRAINING));
        });
        assertThat(ids(discover("payments", HealthFilter.HEALTHY, "version=2"))).containsExactly("i-1");
        assertThat(ids(discover("payments", HealthFilter.ALL, "version=2"))).containsExactly("i-1", "i-2");
        assertThat(ids(discover("payments", HealthFilter.ALL, "blue,version!=2")))
                .containsExactly("i-0");
        assertThat(discover("payments", HealthFilter.HEALTHY, "version=2").total())
                .isEqualTo(3);
    }

    @Test
    void emptyReasonConsidersOnlySelectedInstances() {
        log.change(registry -> {
            registry.registerMany("payments", 2, TTL_MILLIS, 60_000);
            registry.apply(Fixtures.updateMetadata("payments/i-1", 0, "version", "2"));
            registry.apply(Fixtures.updateStatus("payments/i-1", 0, DeclaredInstanceStatus.DRAINING));
        });
        assertThat(discover("payments", HealthFilter.HEALTHY, "version=2").emptyReason())
                .contains(EmptyReason.ALL_DRAINING);
        assertThat(discover("payments", HealthFilter.HEALTHY, "version=3").emptyReason())
                .contains(EmptyReason.FILTERED_OUT);
        assertThat(discover("orders", HealthFilter.HEALTHY, "version=3").emptyReason())
                .contains(EmptyReason.NO_SUCH_SERVICE);
    }

    @Test
    void aZoneOfExpiredInstancesSpillsOverEvenWithFilterAll() {
        log.change(registry -> {
            registry.register(Fixtures.register(inZone("payments/i-0", "a")));
            registry.register(Fixtures.register(inZone("payments/i-1", "a")));
            registry.advance(TTL_MILLIS);
            registry.expireAll();
            registry.register(Fixtures.register(inZone("payments/i-2", "b")));
        });
        SelectedInstances inA = inZone(HealthFilter.ALL, "a", 0);
        assertThat(inA.spilledOver()).isTrue();
        assertThat(ids(inA)).containsExactly("i-0", "i-1", "i-2");
        SelectedInstances inB = inZone(HealthFilter.ALL, "b", 0);
        assertThat(inB.spilledOver()).isFalse();
        assertThat(ids(inB)).containsExactly("i-2");
        assertThat(inZone(HealthFilter.ALL, "b", 2).spilledOver()).isTrue();
    }

    @Test
    void selfPreservedInstancesCountTowardTheZoneMinimum() {
        log.change(registry -> {
            registry.registerMany("payments", 10, TTL_MILLIS, 60_000); // in zone-a
            registry.advance(TTL_MILLIS);
            registry.expireAll();
        });
        assertThat(inZone(HealthFilter.HEALTHY, "zone-a", 10).spilledOver()).isFalse();
        assertThat(inZone(HealthFilter.HEALTHY, "zone-a", 11).spilledOver()).isTrue();
    }

    @Test
    void anUnknownServiceCountsAsZoneSpillOver() {
        assertThat(inZone(HealthFilter.HEALTHY, "a", 0).spilledOver()).isTrue();
        assertThat(inZone(HealthFilter.HEALTHY, "a", 0).emptyReason()).contains(EmptyReason.NO_SUCH_SERVICE);
    }

    @Test
    void returnsExpiredInstancesLabelledDuringSelfPreservation() {
        log.change(registry -> {
            registry.registerMany("payments", 10, TTL_MILLIS, 60_000);
            registry.advance(TTL_MILLIS);
            registry.expireAll();
        });
        SelectedInstances lookup = discover("payments", HealthFilter.HEALTHY);
        assertThat(lookup.held()).isTrue();
        assertThat(lookup.emptyReason()).isEmpty();
        assertThat(lookup.instances()).hasSize(10).allSatisfy(instance -> {
            assertThat(instance.preserved()).isTrue();
            assertThat(instance.status()).isEqualTo(EffectiveStatus.LAPSED);
        });
        assertThat(discover("payments", HealthFilter.ALIVE).instances()).hasSize(10);
    }

    @Test
    void computesRemainingTtlFromTheReturnedView() {
        log.change(registry -> {
            registry.register("payments/i-1");
            registry.advance(4_000);
        });
        ServiceResult lookup = lookup("payments", HealthFilter.HEALTHY, "");
        AuthorizedReadView from = lookup.from();
        assertThat(from.leaseOf(selection(lookup).instances().get(0).instance()).map(from::remainingMillis))
                .contains(OptionalLong.of(TTL_MILLIS - 4_000));
    }

    @Test
    void pagesCoverEveryServiceOnce() {
        for (int i = 0; i < 7; i++) {
            String path = "service-" + i + "/i";
            log.change(registry -> registry.register(path));
        }
        List<String> seen = new ArrayList<>();
        String token = "";
        do {
            ServicesResult page = services(3, token);
            page.services().forEach(service -> seen.add(service.service().service()));
            token = page.nextPageToken();
        } while (!token.isEmpty());
        assertThat(seen)
                .containsExactly(
                        "service-0", "service-1", "service-2", "service-3", "service-4", "service-5", "service-6");
        assertThat(services(7, "").nextPageToken()).as("a full last page").isEmpty();
    }

    @Test
    void summaryCountsByStatus() {
        log.change(registry -> {
            registry.registerMany("payments", 3, TTL_MILLIS, 60_000);
            registry.apply(Fixtures.updateStatus("payments/i-0", 0, DeclaredInstanceStatus.DOWN));
        });
        assertThat(services(0, "").services()).singleElement().satisfies(summary -> {
            assertThat(summary.counts()).isEqualTo(Map.of(EffectiveStatus.UP, 2, EffectiveStatus.DOWN, 1));
            assertThat(summary.total()).isEqualTo(3);
            assertThat(summary.healthy()).isEqualTo(2);
            assertThat(summary.modifiedRevision())
                    .isEqualTo(log.views().current().image().revision());
        });
    }

    @Test
    void rejectsReadsUntilTheNodeHasCaughtUp() {
        readiness.notReady(Optional.of("3 of 10 entries applied"));
        for (ReadConsistencyParameters.Level level : ReadConsistencyParameters.Level.values()) {
            ReadConsistencyParameters read = new ReadConsistencyParameters(level, 0, 0);
            assertThatThrownBy(() -> discovery.discover(CALLER, query("payments", HealthFilter.ALL, "", read)))
                    .isInstanceOf(NotServingException.class)
                    .hasMessage("3 of 10 entries applied");
        }
    }

    @Test
    void aDivergedNodeRejectsReadsAtEveryConsistencyLevel() {
        readiness.diverges("the state differs");
        for (ReadConsistencyParameters.Level level : ReadConsistencyParameters.Level.values()) {
            ReadConsistencyParameters read = new ReadConsistencyParameters(level, 0, 0);
            assertThatThrownBy(() -> discovery.discover(CALLER, query("payments", HealthFilter.ALL, "", read)))
                    .isInstanceOfSatisfying(
                            NotServingException.class,
                            e -> assertThat(e.reason()).isEqualTo(NotServingException.Reason.STATE_DIVERGED));
        }
    }

    @Test
    void failsAnAdmittedReadIfTheStateDivergesMeanwhile() {
        CompletableFuture<CatalogView> barrier = new CompletableFuture<>();
        DiscoveryOperations waiting = new DiscoveryOperations(
                "local",
                CatalogSources.of(
                        new ConsistentViewProvider(budget -> barrier, log.views(), OptionalLong::empty, timer),
                        AuthFixtures.open(readiness)));
        CompletableFuture<ServiceResult> lookup = waiting.discover(
                CALLER, query("payments", HealthFilter.ALL, "", ReadConsistencyParameters.LINEARIZABLE));

        readiness.diverges("the state differs");
        barrier.complete(log.views().current());

        assertThat(lookup)
                .isCompletedExceptionally()
                .failsWithin(Duration.ZERO)
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(NotServingException.class);
    }

    private SelectedInstances discover(String service, HealthFilter filter) {
        return discover(service, filter, "");
    }

    private SelectedInstances discover(String service, HealthFilter filter, String selector) {
        return selection(lookup(service, filter, selector));
    }

    private SelectedInstances inZone(HealthFilter filter, String zone, long minInZone) {
        DiscoveryQuery query = new DiscoveryQuery(
                Fixtures.service("payments"),
                filter,
                "",
                new PreferredZone(zone, minInZone),
                PageRequest.ALL,
                ReadConsistencyParameters.LINEARIZABLE);
        return selection(discovery.discover(CALLER, query).join());
    }

    private static InstanceSpec inZone(String path, String zone) {
        InstanceSpec spec = Fixtures.spec(path);
        return spec.toBuilder().zone(zone).build();
    }

    private static SelectedInstances selection(ServiceResult lookup) {
        return SelectedInstances.of(lookup.from().view(), lookup.service(), lookup.criteria());
    }

    private ServiceResult lookup(String service, HealthFilter filter, String selector) {
        return discovery
                .discover(CALLER, query(service, filter, selector, ReadConsistencyParameters.LINEARIZABLE))
                .join();
    }

    private static DiscoveryQuery query(
            String service, HealthFilter filter, String selector, ReadConsistencyParameters read) {
        return new DiscoveryQuery(
                Fixtures.service(service), filter, selector, PreferredZone.NONE, PageRequest.ALL, read);
    }

    private ServicesResult services(int pageSize, String token) {
        return discovery
                .services(CALLER, "default", pageSize, token, ReadConsistencyParameters.LINEARIZABLE)
                .join();
    }

    private static List<String> ids(SelectedInstances lookup) {
        return lookup.instances().stream()
                .map(instance -> instance.instance().key().instanceId())
                .toList();
    }
}
