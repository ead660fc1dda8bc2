package io.serviceregistry.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class WatchedInstancesTest {
    @Test
    void doesNotChangeWithTheMapThatItWasCreatedFrom() {
        SortedMap<InstanceKey, Instance> source = new TreeMap<>();
        WatchedInstances snapshot = new WatchedInstances(1, source);
        source.put(InstanceKey.of("payments", "p1"), null);
        assertThat(snapshot.instances()).isEmpty();
    }
}
