package io.serviceregistry.node.api.view;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.time.CacheSweeper;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class BoundedCacheTest {

    private final ManualClock clock = new ManualClock();
    private final CacheSweeper sweeper = new CacheSweeper(clock);
    private final BoundedCache<String, Integer> cache =
            BoundedCache.expiring(sweeper, CacheSweeper.MAX_IDLE, 10, (key, value) -> value);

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
    void anUnusedEntryExpiresWithoutFurtherRequests() {
        advanceSeconds(14);
        cache.put("a", 1);
        advanceSeconds(45);
        assertThat(cache.size()).isEqualTo(1);

        advanceSeconds(1);

        assertThat(cache.size()).isZero();
    }

    @Test
    void anEntryThatIsReadDoesNotExpire() {
        cache.put("a", 1);
        for (int poll = 0; poll < 5; poll++) {
            advanceSeconds(44);
            assertThat(cache.find("a")).isPresent();
        }
    }

    @Test
    void anExpiredEntryNoLongerCounts() {
        cache.put("expired", 10);
        advanceSeconds(60);

        IntStream.range(0, 3).forEach(i -> cache.put("new-" + i, 5));

        assertThat(cache.size()).isEqualTo(2);
    }

    @Test
    void eachCacheHasItsOwnIdleLimit() {
        BoundedCache<String, Integer> longer =
                BoundedCache.expiring(sweeper, Duration.ofMinutes(5), 10, (key, value) -> value);
        longer.put("a", 1);
        advanceSeconds(300);
        assertThat(longer.size()).isEqualTo(1);

        advanceSeconds(15);

        assertThat(longer.size()).isZero();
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

    @Test
    void aScanThatExceedsTheLimitStillFindsMostEntries() {
        BoundedCache<Integer, Integer> scanned = BoundedCache.forScans(1_000, (key, value) -> 1);
        IntStream.range(0, 10).forEach(round -> misses(scanned, 0, 1_200));

        assertThat(misses(scanned, 0, 1_200)).isBetween(200, 260);
    }

    @Test
    void aFullCacheForScansFollowsAChangeOfTheKeys() {
        BoundedCache<Integer, Integer> scanned = BoundedCache.forScans(1_000, (key, value) -> 1);
        misses(scanned, 0, 1_000);
        IntStream.range(0, 100).forEach(round -> misses(scanned, 1_000, 1_100));

        assertThat(misses(scanned, 1_000, 1_100)).isZero();
    }

    private static int misses(BoundedCache<Integer, Integer> scanned, int from, int to) {
        AtomicInteger loads = new AtomicInteger();
        IntStream.range(from, to).forEach(key -> scanned.get(key, any -> true, loads::incrementAndGet));
        return loads.get();
    }

    private void advanceSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            sweeper.tick();
        }
    }
}
