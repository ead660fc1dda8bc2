package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.testkit.Fixtures.updateWeight;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests that the state shares one object per key, even if commands supply separate copies. */
class KeyInterningTest {
    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @Test
    void instancesOfAServiceShareItsKey() {
        registry.register("payments/i-1");
        registry.register("payments/i-2");
        assertThat(instance("payments/i-2").key().service())
                .isSameAs(instance("payments/i-1").key().service())
                .isSameAs(registry.image().services().firstKey());
    }

    @Test
    void anInstanceAndItsLeaseAlwaysShareOneKey() {
        LeaseExpiryCandidate lease = registry.register("payments/i-1");
        assertOneKey("payments/i-1");
        registry.apply(updateWeight("payments/i-1", lease.id(), 7));
        assertOneKey("payments/i-1");
        registry.register("payments/i-1");
        assertOneKey("payments/i-1");
    }

    private void assertOneKey(String path) {
        Instance instance = instance(path);
        Lease lease = Objects.requireNonNull(registry.image().leases().get(instance.leaseId()));
        assertThat(InstanceKey.ownerOf(lease)).isSameAs(instance.key());
        assertThat(registry.image()
                        .services()
                        .firstEntry()
                        .getValue()
                        .instances()
                        .keySet()
                        .iterator()
                        .next())
                .isSameAs(instance.key().instanceId());
    }

    private Instance instance(String path) {
        return registry.instance(path).instance();
    }
}
