package io.serviceregistry.cli.template;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.testkit.ResponseFixtures;
import io.serviceregistry.client.ClusterResult;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.WatchedInstances;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;

class NamespaceSnapshotsTest {
    private static final Instance P1 = ResponseFixtures.fullInstance();
    private static final WatchedInstances WITH_P1 = WatchedInstances.copyOf(9, Map.of(P1.key(), P1));

    private NamespaceSnapshots snapshots = new NamespaceSnapshots(true);

    @Test
    void emptyRegistryDiffersFromNoResponse() {
        assertThat(snapshotOf(WatchedInstances.NONE, 0)).isSameAs(ServiceSnapshot.NONE);
        assertThat(snapshotOf(WatchedInstances.copyOf(0, Map.of()), 0).source())
                .isEqualTo(ServiceSnapshot.Source.REGISTRY);
    }

    @Test
    void deregisteredInstanceIsRemovedImmediately() {
        assertThat(snapshotOf(WITH_P1, 0)).isSameAs(snapshotOf(WITH_P1, 1));
        assertThat(snapshotOf(WatchedInstances.copyOf(10, Map.of()), 1).all()).isEmpty();
    }

    @Test
    void instanceThatTheRegistryHasLostStaysForItsTtl() {
        long ttlNanos = Objects.requireNonNull(P1.spec().lease().ttl()).toNanos();
        WatchedInstances wiped = WatchedInstances.copyOf(0, Map.of());

        assertThat(snapshotOf(WITH_P1, 0).healthy()).containsExactly(P1);
        assertThat(snapshotOf(wiped, 1).healthy()).containsExactly(P1);
        assertThat(snapshotOf(wiped, ttlNanos).healthy()).containsExactly(P1);
        assertThat(snapshotOf(wiped, ttlNanos + 1).all()).isEmpty();
    }

    @Test
    void aLostHolderOfAnExclusiveTagIsNotRetainedBesideItsSuccessor() {
        Instance former = holder("a");
        Instance successor = holder("b");

        assertThat(snapshotOf(WatchedInstances.copyOf(9, Map.of(former.key(), former)), 0)
                        .all())
                .containsExactly(former);
        assertThat(snapshotOf(WatchedInstances.copyOf(1, Map.of(successor.key(), successor)), 1)
                        .all())
                .containsExactly(successor);
    }

    private static Instance holder(String id) {
        return ResponseFixtures.fullInstance(InstanceSpec.of("pg", id, "tcp://192.0.2.1:5432")
                .withExclusiveTags(Set.of("primary"))
                .withTags(Set.of("primary")));
    }

    @Test
    void aSectionOfPassingInstancesRetainsNothing() {
        snapshots = new NamespaceSnapshots(false);

        assertThat(snapshotOf(WITH_P1, 0).all()).containsExactly(P1);
        assertThat(snapshotOf(WatchedInstances.copyOf(0, Map.of()), 1).all()).isEmpty();
    }

    private ServiceSnapshot snapshotOf(WatchedInstances watched, long nowNanos) {
        return snapshots.of(new ClusterResult<>(watched, "local", false), 0, nowNanos);
    }
}
