package io.serviceregistry.node.core.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.SeededProperty;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PersistentSortedMapPropertyTest {
    private record CountedKey(int number, AtomicInteger comparisons) implements Comparable<CountedKey> {
        @Override
        public int compareTo(CountedKey other) {
            comparisons.incrementAndGet();
            return Integer.compare(number, other.number);
        }
    }

    @Test
    void matchesATreeMapAndReportsExactlyTheDifferences() {
        SeededProperty.check(PersistentSortedMapPropertyTest.class, 10, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            SortedMap<Integer, String> expected = new TreeMap<>();
            PersistentSortedMap<Integer, String> map = PersistentSortedMap.empty();
            List<PersistentSortedMap<Integer, String>> versions = new ArrayList<>();
            for (int step = 0; step < 600; step++) {
                versions.add(map);
                int key = random.nextInt(80);
                String value = random.nextInt(300) > step % 300 ? "v" + step : null;
                expected.compute(key, (same, old) -> value);
                map = random.nextInt(100) == 0 ? PersistentSortedMap.from(expected) : map.with(key, value);
                assertThat(List.copyOf(map.entrySet())).isEqualTo(List.copyOf(expected.entrySet()));
                assertThat(IntStream.range(0, map.size())
                                .mapToObj(map.values()::get)
                                .toList())
                        .isEqualTo(List.copyOf(expected.values()));

                int to = random.nextInt(map.size() + 1);
                int from = random.nextInt(to + 1);
                assertThat(map.values().subList(from, to))
                        .isEqualTo(List.copyOf(expected.values()).subList(from, to));

                var other = versions.get(random.nextInt(Math.max(0, step - 30), step + 1));
                List<String> reported = new ArrayList<>();
                map.forEachDifference(other, (changed, now) -> reported.add(changed + "=" + now));
                assertThat(reported)
                        .isEqualTo(IntStream.range(0, 80)
                                .filter(i -> !Objects.equals(other.get(i), expected.get(i)))
                                .mapToObj(i -> i + "=" + expected.get(i))
                                .toList());
            }
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {1, -1, 7_919})
    void aChangeAndItsDifferenceTakeFewComparisons(int stride) {
        AtomicInteger comparisons = new AtomicInteger();
        PersistentSortedMap<CountedKey, String> map = PersistentSortedMap.empty();
        for (int i = 0; i < 20_000; i++) {
            CountedKey key = new CountedKey(i * stride % 10_000, comparisons);
            var before = map;
            map = i < 10_000 ? map.plus(key, "") : map.minus(key);
            map.forEachDifference(
                    before, (changed, value) -> assertThat(changed).isEqualTo(key));
            assertThat(comparisons.getAndSet(0)).isLessThan(100);
        }
        assertThat(map).isEmpty();
    }
}
