package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.spring.internal.BalancedService;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.client.ServiceInstance;

/** Tests which instances Spring's load balancers receive while a service is in self-preservation. */
class DiscoveryViewCacheTest {
    @Test
    void prefersValidLeasesAndFallsBackToExpiredInstances() {
        assertThat(called(instance("p1", true), instance("p2", false))).containsExactly("p2");
        assertThat(called(instance("p1", true), instance("p2", true))).containsExactly("p1", "p2");
    }

    @Test
    void aZoneWithOnlyExpiredInstancesCannotBePreferredToALiveOne() {
        Instance[] mostlyExpired = Stream.of("p1", "p2", "p3", "p4", "p5")
                .map(id -> instance(id, !id.equals("p5")))
                .toArray(Instance[]::new);

        assertThat(offered(mostlyExpired).map(each -> each.getMetadata().get("zone")))
                .containsExactly("zone-p5");
        assertThat(offered(instance("p1", true)).map(each -> each.getMetadata().get("zone")))
                .containsExactly("zone-p1");
    }

    private static Stream<String> called(Instance... instances) {
        return offered(instances).map(ServiceInstance::getHost);
    }

    private static Stream<ServiceInstance> offered(Instance... instances) {
        ServiceSnapshot snapshot = ServiceSnapshot.fallback(List.of(instances));
        return new BalancedService(() -> snapshot, (each, cluster) -> DiscoveredInstance.of("payment", each, cluster))
                .instances(null).stream();
    }

    private static Instance instance(String id, boolean held) {
        return new Instance(
                InstanceSpec.of("payment", id, "http://" + id + ":80").withZone("zone-" + id),
                1,
                held ? EffectiveStatus.LAPSED : EffectiveStatus.UP,
                held,
                true,
                null,
                1,
                1,
                0,
                0,
                ChangeReason.REGISTERED,
                0,
                0,
                null,
                0,
                null);
    }
}
