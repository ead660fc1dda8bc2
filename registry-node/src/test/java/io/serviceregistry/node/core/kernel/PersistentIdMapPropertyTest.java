package io.serviceregistry.node.core.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.SeededProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class PersistentIdMapPropertyTest {
    /** Test ids cluster around these values: where the trie gains a level, the lease id offset of a restore, and the limits of a long. */
    private static final long[] CENTERS = {16, 256, 4_096, 1_000_000_000, Long.MAX_VALUE, 0};

    @Test
    void matchesASortedMapAndLeavesEarlierVersionsUnchanged() {
        SeededProperty.check(PersistentIdMapPropertyTest.class, 20, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            int centers = 1 + random.nextInt(CENTERS.length);
            PersistentIdMap<Integer> map = PersistentIdMap.empty();
            TreePMap<Long, Integer> sorted = TreePMap.empty();
            List<PersistentIdMap<Integer>> maps = new ArrayList<>();
            List<TreePMap<Long, Integer>> expected = new ArrayList<>();
            for (int step = 0; step < 400; step++) {
                long id = CENTERS[random.nextInt(centers)] + random.nextInt(-16, 16);
                assertThat(map.get(id)).isEqualTo(sorted.get(id));
                Long lowerId = sorted.lowerKey(id);
                assertThat(map.lower(id)).isEqualTo(lowerId == null ? null : sorted.get(lowerId));
                boolean grows = random.nextInt(200) > step % 200;
                map = grows ? map.plus(id, step) : map.minus(id);
                sorted = grows ? sorted.plus(id, step) : sorted.minus(id);
                maps.add(map);
                expected.add(sorted);
            }
            for (int step = 0; step < maps.size(); step++) {
                assertThat(List.copyOf(maps.get(step).entrySet()))
                        .isEqualTo(List.copyOf(expected.get(step).entrySet()));
            }
            assertThat(PersistentIdMap.from(sorted)).isEqualTo(map);
        });
    }
}
