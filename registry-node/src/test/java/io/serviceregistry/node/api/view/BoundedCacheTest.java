package io.serviceregistry.node.api.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualClock;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BoundedCacheTest {

    private final BoundedCache<String, Integer> cache = new BoundedCache<>(10, (key, value) -> value);

    @Test
    void loadsAgainOnlyIfTheCachedValueIsNotCurrent() {
        assertThat(cache.get("a", any -> true, () -> 1)).isEqualTo(1);
        assertThat(cache.get("a", any -> true, () -> 2)).isEqualTo(1);
        assertThat(cache.get("a", any -> false, () -> 3)).isEqualTo(3);
        assertThat(cache.getVersion("b", 7L, () -> 1)).isEqualTo(1);
        assertThat(cache.getVersion("b", 7L, () -> 2)).isEqualTo(1);
        assertThat(cache.getVersion("b", 6L, () -> 3)).isEqualTo(3);
    }

    @Test
    void evictsAnUnreadEntryBeforeAnOlderOneThatWasRead() {
        cache.put("read", 4);
        cache.put("unread", 4);
        assertThat(cache.find("read")).isPresent();

        cache.put("new", 4);

        assertThat(cache.find("unread")).isEmpty();
        assertThat(cache.size()).isEqualTo(2);
    }

    @Test
    void obsoleteKeysExpireAndFreeTheirWeight() {
        ManualClock clock = new ManualClock();
        BoundedCache<String, Integer> expiring = new BoundedCache<>(10, (key, value) -> value, clock);
        expiring.put("read", 1);

        for (int deployment = 0; deployment < 20; deployment++) {
            clock.advance(BoundedCache.SWEEP_INTERVAL);
            expiring.put("instance-" + deployment, 1);
            assertThat(expiring.find("read")).isPresent();
        }

        assertThat(expiring.size()).isEqualTo(3);
    }

    @Test
    void aReplacedValueNoLongerCounts() {
        cache.put("other", 5);
        IntStream.range(0, 10).forEach(i -> cache.put("a", 5));
        assertThat(cache.size()).isEqualTo(2);

        cache.put("a", 10);

        assertThat(cache.find("a")).contains(10);
        assertThat(cache.size()).isEqualTo(1);
    }

    @Test
    void aValueAboveTheLimitIsReturnedAndEvictsNothing() {
        cache.put("a", 1);
        assertThat(cache.get("large", any -> true, () -> 11)).isEqualTo(11);
        assertThat(cache.find("large")).isEmpty();
        assertThat(cache.find("a")).isPresent();
    }
}
