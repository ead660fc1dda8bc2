package io.serviceregistry.client;

import static io.serviceregistry.client.testkit.TestInstances.ids;
import static io.serviceregistry.client.testkit.TestInstances.preserved;
import static io.serviceregistry.client.testkit.TestInstances.snapshot;
import static io.serviceregistry.client.testkit.TestInstances.standby;
import static io.serviceregistry.client.testkit.TestInstances.up;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests snapshots with outdated flags: whether a retained instance gets calls depends on the other instances. */
class ServiceSnapshotTest {
    @Test
    void retainedInstancesAreHealthyOnceTheLastLiveOneHasGone() {
        ServiceSnapshot snapshot = snapshot(standby(up("a")), standby(up("b")));

        assertThat(ids(snapshot.healthy())).containsExactly("a", "b");
        assertThat(snapshot.whyNoneHealthy()).isEmpty();
    }

    @Test
    void retainedInstancesAreNotHealthyBesideALiveOne() {
        assertThat(ids(snapshot(preserved(up("a")), standby(up("b")), up("c")).healthy()))
                .containsExactly("c");
    }
}
