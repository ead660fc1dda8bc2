package io.serviceregistry.node.api.operation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class WatchOperationsTest {
    @Test
    void reconnectWindowGrowsWithTheNumberOfWatches() {
        assertThat(WatchOperations.reconnectSpreadMillis(1)).isEqualTo(100);
        assertThat(WatchOperations.reconnectSpreadMillis(1_000)).isEqualTo(1_000);
        assertThat(WatchOperations.reconnectSpreadMillis(Integer.MAX_VALUE)).isEqualTo(10_000);
    }
}
