package io.serviceregistry.node.replication.write;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KeyWriteRateLimiterTest {
    private static final long SECOND = 1_000_000_000;

    private final KeyWriteRateLimiter limiter = new KeyWriteRateLimiter(new WriteQueueLimits(1, 1 << 20, 10, 1_000), 0);

    @Test
    void admitsOneSecondsWorthOfWritesAfterAnyPause() {
        assertThat(Stream.generate(() -> limiter.tryAcquire(1, 60 * SECOND))
                        .limit(100)
                        .filter(admitted -> admitted))
                .hasSize(10);
    }

    @Test
    void admitsAWriteLargerThanTheByteRateAndThenWaitsItOff() {
        assertThat(limiter.tryAcquire(3_000, 0)).isTrue();
        assertThat(limiter.tryAcquire(1, SECOND)).isFalse();
        assertThat(limiter.tryAcquire(1, 3 * SECOND)).isTrue();
    }
}
