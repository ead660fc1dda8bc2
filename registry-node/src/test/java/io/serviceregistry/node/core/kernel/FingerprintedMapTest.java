package io.serviceregistry.node.core.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.common.Fingerprint;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.TreePMap;

class FingerprintedMapTest {
    private record Row(int key) implements Fingerprint.Part {
        @Override
        public void addTo(Fingerprint fingerprint) {
            fingerprint.add(key);
        }
    }

    private final FingerprintedMap<Integer, Row> bulk = filled();
    private final FingerprintedMap<Integer, Row> single = filled();

    @ParameterizedTest
    @ValueSource(ints = {1, 150, 500})
    void aBatchEqualsItsSingleChanges(int changes) {
        assertThat(bulk.find(0)).isNotNull();

        bulk.batch(changes, () -> rotate(bulk, changes));
        rotate(single, changes);

        assertThat(bulk.find(0)).isNull();
        assertThat(bulk.map()).isEqualTo(single.map());
        assertThat(bulk.sum()).isEqualTo(single.sum());
    }

    private static void rotate(FingerprintedMap<Integer, Row> map, int times) {
        for (int i = 0; i < times; i++) {
            int next = map.first().key() + map.size();
            map.put(next, new Row(next));
            map.remove(map.first().key());
            assertThat(map.find(next)).isNotNull();
        }
    }

    private static FingerprintedMap<Integer, Row> filled() {
        FingerprintedMap<Integer, Row> map = new FingerprintedMap<>(1, TreePMap.<Integer, Row>empty());
        IntStream.range(0, 200).forEach(key -> map.put(key, new Row(key)));
        return map;
    }
}
