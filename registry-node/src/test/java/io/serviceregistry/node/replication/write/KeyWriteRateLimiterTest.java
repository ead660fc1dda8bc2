package io.serviceregistry.node.replication.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyWriteRateLimiterTest {
    private static final long SECOND = 1_000_000_000L;

    private final KeyWriteRateLimiter limiter = new KeyWriteRateLimiter(new WriteQueueLimits(1, 1 << 20, 10, 1_000), 0);

    @Test
    void savesUpOneSecondOfCommands() {
        assertThat(accepted(0, 100 * SECOND)).isEqualTo(10);
        assertThat(accepted(0, 100 * SECOND + SECOND / 2)).isEqualTo(5);
    }

    @Test
    void savesUpEightSecondsOfBytes() {
        assertThat(accepted(1_000, 100 * SECOND)).isEqualTo(8);
    }

    @Test
    void aDebtOfBytesDelaysOnlyWritesThatAreChargedForBytes() {
        assertThat(accepted(10_000, 0)).isOne();

        assertThat(accepted(1, SECOND)).isZero();
        assertThat(accepted(0, SECOND)).isEqualTo(10);
        assertThat(accepted(1_000, 3 * SECOND)).isOne();
    }

    @Test
    void locksIgnoreTheDebtOfOtherWritesButAddToIt() {
        assertThat(accepted(8_000, 0)).isOne();

        assertThat(accepted(WriteCost.Kind.LARGE_KEY_LOCK, 2_000, 0)).isEqualTo(4);
        assertThat(accepted(1_000, 8 * SECOND)).isZero();
        assertThat(accepted(1_000, 9 * SECOND)).isOne();
    }

    @Test
    void locksRegainTheirBytesAtTheSameRate() {
        assertThat(accepted(WriteCost.Kind.LARGE_KEY_LOCK, 1_000, 100 * SECOND)).isEqualTo(8);

        assertThat(accepted(WriteCost.Kind.LARGE_KEY_LOCK, 1_000, 103 * SECOND)).isEqualTo(3);
    }

    @Test
    void admitsOnlyABacklogThatCanPassInTime() {
        Duration within = Duration.ofSeconds(4);
        assertThat(accepted(8_000, 0)).isOne();

        assertThat(limiter.canDrain(WriteCost.Kind.SMALL_KEY_WRITE, 49, 100_000, within, SECOND))
                .isTrue();
        assertThat(limiter.canDrain(WriteCost.Kind.SMALL_KEY_WRITE, 50, 0, within, SECOND))
                .isFalse();
        assertThat(limiter.canDrain(WriteCost.Kind.LARGE_KEY_WRITE, 1, 4_999, within, SECOND))
                .isTrue();
        assertThat(limiter.canDrain(WriteCost.Kind.LARGE_KEY_WRITE, 1, 5_000, within, SECOND))
                .isFalse();
    }

    private long accepted(int size, long nowNanos) {
        return accepted(size == 0 ? WriteCost.Kind.SMALL_KEY_WRITE : WriteCost.Kind.LARGE_KEY_WRITE, size, nowNanos);
    }

    private long accepted(WriteCost.Kind kind, int size, long nowNanos) {
        return IntStream.range(0, 100)
                .filter(i -> limiter.tryAcquire(kind, size, nowNanos))
                .count();
    }
}
