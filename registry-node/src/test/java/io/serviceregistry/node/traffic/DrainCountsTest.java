package io.serviceregistry.node.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceGroup;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which instances and services a {@link DrainPreview} counts. */
class DrainCountsTest {
    private static final OverrideScope ZONE = Fixtures.zone("a");

    private final VersionedCatalog catalog = new VersionedCatalog();

    @Test
    void listsTheServicesThatLoseMoreThanHalfStartingWithThoseThatLoseAll() {
        register("default", "half", "a", "b");
        register("default", "most", "a", "a", "b");
        register("default", "none", "b");
        register("default", "whole", "a");

        DrainPreview preview = preview(ZONE);

        assertThat(preview.registered()).isEqualTo(4);
        assertThat(preview.services())
                .extracting(change -> change.service().service(), HealthyChange::before, HealthyChange::after)
                .containsExactly(tuple("whole", 1, 0), tuple("most", 3, 1));
    }

    @Test
    void anEarlierDrainCountsTowardsEmptyingAService() {
        register("default", "web", "a", "b");
        catalog.apply(Fixtures.override(Fixtures.zone("b"), DeclaredInstanceStatus.DRAINING));

        assertThat(preview(ZONE).services()).singleElement().matches(HealthyChange::empties);
    }

    @Test
    void anExceptedServiceIsNeitherCountedNorListed() {
        register("default", "ledger", "a", "a");
        register("default", "web", "a");

        DrainPreview preview = preview(ZONE, Fixtures.service("ledger"));

        assertThat(preview.registered()).isOne();
        assertThat(preview.services()).extracting(HealthyChange::service).containsExactly(Fixtures.service("web"));
    }

    @Test
    void countsTheHealthyInstancesThatStayInTheZoneInOtherNamespaces() {
        register("default", "web", "a");
        register("team", "web", "a", "a", "b");
        register("_consul.nodes", "host", "a");
        ServiceKey down = register("team", "down", "a");
        catalog.apply(Fixtures.override(OverrideScope.of(down), DeclaredInstanceStatus.DOWN));

        assertThat(preview(ZONE).uncovered()).isEqualTo(Map.of("team", 2));
    }

    @Test
    void revealsNothingAboutServicesThatTheCallerMayNotSee() {
        register("team", "web", "a");
        register("team", "hidden", "a", "a");
        register("secret", "hidden", "a");

        assertThat(preview(ZONE).uncovered()).isEqualTo(Map.of("team", 1));
    }

    @Test
    void aDrainOfOneServiceIgnoresOtherNamespaces() {
        register("team", "web", "a");

        assertThat(preview(OverrideScope.of(register("default", "web", "a"))).uncovered())
                .isEmpty();
    }

    @Test
    void aDrainOfAHostCountsOnlyItsInstancesEvenIfAnotherNameHasTheSameHash() {
        assertThat("a~".hashCode()).isEqualTo("b_".hashCode());
        for (String namespace : List.of("default", "team")) {
            for (String host : List.of("a~", "b_")) {
                catalog.apply(Fixtures.register(Fixtures.atEndpoint(
                        "http://" + host + ":80",
                        InstanceSpec.builder(InstanceKey.of(namespace, "on-" + host, "i"))
                                .build())));
            }
        }

        DrainPreview preview = preview(InstanceGroup.first("default", "", "b_"));

        assertThat(preview.registered()).isOne();
        assertThat(preview.services()).extracting(HealthyChange::service).containsExactly(Fixtures.service("on-b_"));
        assertThat(preview.uncovered()).isEqualTo(Map.of("team", 1));
    }

    private ServiceKey register(String namespace, String name, String... zones) {
        ServiceKey service = new ServiceKey(namespace, name);
        for (int i = 0; i < zones.length; i++) {
            catalog.apply(Fixtures.register(InstanceSpec.builder(new InstanceKey(service, "i" + i))
                    .zone(zones[i])
                    .ttlMillis(Fixtures.TTL_MILLIS)
                    .removeAfterMillis(Fixtures.REMOVE_AFTER_MILLIS)
                    .build()));
        }
        return service;
    }

    /** The caller may see all services but those named "hidden". */
    private DrainPreview preview(OverrideScope scope, ServiceKey... exceptions) {
        var drain = new StatusOverride(
                scope, DeclaredInstanceStatus.DRAINING, "", "", StatusOverride.NEVER, List.of(exceptions), "");
        return DrainPreview.of(
                catalog.view(), drain, service -> !service.service().equals("hidden"));
    }
}
