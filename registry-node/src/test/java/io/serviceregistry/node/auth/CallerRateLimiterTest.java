package io.serviceregistry.node.auth;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.auth.CallerRateLimiter.Kind;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.NodeConfigs;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallerRateLimiterTest {
    private final ManualClock clock = new ManualClock();
    private final CallerRateLimiter limiter = new CallerRateLimiter(
            NodeConfigs.with("budget: {reads: 1, writes: 2, renewals: 4, watches: 5}")
                    .budget(),
            clock);

    @Test
    void eachKindOfRequestHasItsOwnLimit() {
        assertThat(Stream.of(Kind.values()).map(kind -> admitted(kind, "ana")))
                .containsExactly(1, 2, 4, 5, CallerRateLimiter.SIGNATURES_PER_SECOND);
    }

    @Test
    void anIdleCallerSavesAtMostOneSecondOfRequests() {
        admitted(Kind.RENEWALS, "ana");

        clock.advance(Duration.ofMillis(500));
        assertThat(admitted(Kind.RENEWALS, "ana")).isEqualTo(2);
        clock.advance(Duration.ofMinutes(1));
        assertThat(admitted(Kind.RENEWALS, "ana")).isEqualTo(4);
    }

    @Test
    void aSweepDoesNotRefillABucket() {
        admitted(Kind.READS, "ana");

        limiter.sweep();

        assertThat(admitted(Kind.READS, "ana")).isZero();
    }

    @Test
    void aFloodOfCallersLocksOutNoNewCallerAndFreesNoKnownOne() {
        for (int i = 0; i < CallerRateLimiter.MAX_BUCKETS; i++) {
            limiter.acquire(Kind.READS, Integer.toString(i));
        }
        assertThat(admitted(Kind.READS, "new")).isGreaterThan(1);
        assertThat(admitted(Kind.READS, "0")).isZero();

        clock.advance(Duration.ofSeconds(2));
        limiter.sweep();

        assertThat(admitted(Kind.READS, "new")).isOne();
    }

    /** Returns the number of requests that are admitted in a row, at most 1,000. */
    private int admitted(Kind kind, String caller) {
        for (int count = 0; count < 1_000; count++) {
            try {
                limiter.acquire(kind, caller);
            } catch (RateLimitExceededException e) {
                return count;
            }
        }
        return 1_000;
    }
}
