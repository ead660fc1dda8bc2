package io.serviceregistry.node.core.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.state.RecentLeaseExpiry;
import io.serviceregistry.node.core.catalog.state.SelfPreservationPeriod;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/**
 * Tests the identity comparison of service views. The state machine also modifies an instance when its status override or self-preservation
 * state changes, but caches keyed on a view must not have to rely on that.
 */
class ServiceViewTest {
    private static final ServiceKey SERVICE = Fixtures.service("payments");

    private final StateMachineDriver registry = StateMachineDriver.started();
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
    void differsAfterAnOverrideChange() {
        StateImage image = registry.image();
        InstanceKey key = Fixtures.key("payments/i-1");
        StateImage overridden = with(
                image,
                image.overrides()
                        .plus(
                                OverrideScope.of(key),
                                new StatusOverride(OverrideScope.of(key), DeclaredInstanceStatus.DOWN, "", "", 0)),
                image.expiries(),
                image.preserved());
        assertThat(view(overridden).isIdenticalTo(view(image))).isFalse();
    }

    @Test
    void differsAfterSelfPreservationStartsOrItsExpiriesChange() {
        StateImage image = registry.image();
        TreePMap<Long, RecentLeaseExpiry> expiries =
                image.expiries().plus(lease.id(), new RecentLeaseExpiry(lease.id(), SERVICE, 1, false, ""));
        StateImage expired = with(image, image.overrides(), expiries, image.preserved());
        assertThat(view(expired).isIdenticalTo(view(image)))
                .as("nothing depends on a lapse while there is no hold")
                .isTrue();

        TreePMap<ServiceKey, SelfPreservationPeriod> preservedServices =
                image.preserved().plus(SERVICE, new SelfPreservationPeriod(SERVICE, 1, SelfPreservationPeriod.ALL));
        StateImage preserved = with(image, image.overrides(), image.expiries(), preservedServices);
        assertThat(view(preserved).isIdenticalTo(view(image))).isFalse();
        assertThat(view(with(image, image.overrides(), expiries, preservedServices))
                        .isIdenticalTo(view(preserved)))
                .isFalse();
    }

    private static ServiceView view(StateImage image) {
        return new CatalogView(image).service(SERVICE).orElseThrow();
    }

    private static StateImage with(
            StateImage image,
            TreePMap<OverrideScope, StatusOverride> overrides,
            TreePMap<Long, RecentLeaseExpiry> expiries,
            TreePMap<ServiceKey, SelfPreservationPeriod> preservedServices) {
        return new StateImage(
                image.scalars(),
                image.services(),
                image.instances(),
                image.leases(),
                image.replacedLeases(),
                overrides,
                expiries,
                preservedServices,
                image.clients(),
                image.requests(),
                image.comparison(),
                image.access(),
                image.history(),
                LockImage.EMPTY,
                KeyValueImage.EMPTY,
                FederationImage.EMPTY,
                image.digest());
    }
}
