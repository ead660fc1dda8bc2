package io.serviceregistry.cli.template;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.testkit.ResponseFixtures;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.WatchedInstances;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class NamespaceSnapshotsTest {
    private static final Instance P1 = ResponseFixtures.fullInstance();
    private static final WatchedInstances WITH_P1 = WatchedInstances.copyOf(9, Map.of(P1.key(), P1));

    private final NamespaceSnapshots snapshots = new NamespaceSnapshots();

    @Test
    void emptyRegistryDiffersFromNoResponse() {
        assertThat(snapshots.of(WatchedInstances.NONE, 0)).isSameAs(ServiceSnapshot.NONE);
        assertThat(snapshots.of(WatchedInstances.copyOf(0, Map.of()), 0).source())
                .isEqualTo(ServiceSnapshot.Source.REGISTRY);
    }

    @Test
    void deregisteredInstanceIsRemovedImmediately() {
        assertThat(snapshots.of(WITH_P1, 0)).isSameAs(snapshots.of(WITH_P1, 1));
        assertThat(snapshots.of(WatchedInstances.copyOf(10, Map.of()), 1).all()).isEmpty();
    }

    @Test
    void instanceThatTheRegistryHasLostStaysForItsTtl() {
        long ttlNanos = Objects.requireNonNull(P1.spec().lease().ttl()).toNanos();
        WatchedInstances wiped = WatchedInstances.copyOf(0, Map.of());

        assertThat(snapshots.of(WITH_P1, 0).healthy()).containsExactly(P1);
        assertThat(snapshots.of(wiped, 1).healthy()).containsExactly(P1);
        assertThat(snapshots.of(wiped, ttlNanos).healthy()).containsExactly(P1);
        assertThat(snapshots.of(wiped, ttlNanos + 1).all()).isEmpty();
    }
}
