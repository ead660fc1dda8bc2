package io.serviceregistry.bench.benchmark.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FleetLayoutTest {
    @ParameterizedTest
    @ValueSource(ints = {3, 29, 47, 2_000})
    void everyServiceIsWatchedWithItsTrueSize(int clients) {
        FleetLayout layout = new FleetLayout(clients);
        Map<String, Integer> registered = new HashMap<>();
        Map<String, Integer> watched = new HashMap<>();
        for (int client = 0; client < clients; client++) {
            registered.merge(layout.instanceOf(client).service(), 1, Integer::sum);
            assertThat(layout.watchedBy(client)).hasSize(3);
            watched.putAll(layout.watchedBy(client));
        }
        assertThat(watched).isEqualTo(registered);
    }
}
