package io.serviceregistry.node.core.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomCatalogViews;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the comparison of service views, on which all caches of derived data rely. */
class ServiceViewTest {
    private static final ServiceKey SERVICE = Fixtures.service("payments");

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);
    private LeaseExpiryCandidate lease = new LeaseExpiryCandidate(0, 0);

    @BeforeEach
    void register() {
        lease = registry.register("payments/i-1");
    }

    @Test
    void renewalsTimeAndOtherServicesChangeNothing() {
        ServiceView before = view(registry.image());
        registry.advance(1_000);
        registry.renew(lease);
        registry.register("orders/i-1");
        registry.apply(Fixtures.override("orders/i-1", DeclaredInstanceStatus.DOWN));
        registry.expire(registry.seen(lease)); // too early: the lease does not expire
        assertThat(view(registry.image()).isIdenticalTo(before)).isTrue();
    }

    @Test
    void differsAfterAnInstanceChange() {
        ServiceView before = view(registry.image());
        registry.register("payments/i-2");
        assertThat(view(registry.image()).isIdenticalTo(before)).isFalse();
    }

    @Test
    void reportsOnlyTheChangedInstances() {
        registry.registerMany("payments", 20, Fixtures.TTL_MILLIS, 60_000);
        ServiceView before = view(registry.image());
        registry.apply(Fixtures.override("payments/i-3", DeclaredInstanceStatus.DOWN));
        registry.apply(Fixtures.deregister("payments/i-7", 0));
        assertThat(view(registry.image()).changesSince(before.version()))
                .containsExactly(
                        new ServiceView.ChangedInstance("i-3", registry.instance("payments/i-3")),
                        new ServiceView.ChangedInstance("i-7", null));
    }

    @Test
    void theChangesLeadFromAnyViewToAnyOther() {
        SeededProperty.check(ServiceViewTest.class, 10, seed -> {
            Map<String, ServiceView> previous = new HashMap<>();
            RandomCatalogViews.forEach(seed, catalog -> {
                for (String name : List.of("a", "b")) {
                    catalog.service(Fixtures.service(name)).ifPresent(current -> {
                        previous.values().forEach(other -> assertChangesLeadTo(other, current));
                        previous.put(name, current);
                    });
                }
            });
        });
    }

    private static void assertChangesLeadTo(ServiceView from, ServiceView to) {
        Map<String, InstanceView> copy = new TreeMap<>();
        from.instances().forEach(each -> copy.put(each.instance().key().instanceId(), each));
        to.changesSince(from.version()).forEach(change -> copy.compute(change.id(), (id, old) -> change.current()));
        assertThat(List.copyOf(copy.values())).isEqualTo(to.instances());
    }

    private static ServiceView view(StateImage image) {
        return new CatalogView(image).service(SERVICE).orElseThrow();
    }
}
