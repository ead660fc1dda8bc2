package io.serviceregistry.node.replication;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

class DeadlineTrackerTest {
    private final ManualClock clock = new ManualClock();
    private final DeadlineTracker deadlines = new DeadlineTracker(clock, new ManualScheduler(clock));
    private final List<Duration> timeouts = new ArrayList<>();

    @Test
    void eachCallTimesOutOnceAtItsOwnDeadline() {
        for (int millis : new int[] {300, 100, 500, 200}) {
            add(Duration.ofMillis(millis));
        }

        clock.advance(Duration.ofMinutes(1));

        assertThat(timeouts).map(Duration::toMillis).containsExactly(100L, 200L, 300L, 500L);
    }

    @Test
    void onlyThePendingCallsAmongManyTimeOut() {
        for (int i = 0; i < 1_000; i++) {
            Future<?> call = add(Duration.ofSeconds(1));
            if (i % 100 != 0) {
                call.cancel(false);
            }
        }

        clock.advance(Duration.ofSeconds(1));

        assertThat(timeouts).hasSize(10).containsOnly(Duration.ofSeconds(1));
    }

    @Test
    void tracksCallsAgainAfterAllHaveEnded() {
        add(Duration.ofSeconds(1));
        clock.advance(Duration.ofSeconds(5));

        add(Duration.ofSeconds(1));
        clock.advance(Duration.ofSeconds(5));

        assertThat(timeouts).map(Duration::toSeconds).containsExactly(1L, 6L);
    }

    @Test
    void manyCallsTimeOutInFewSweepsAndOnlySlightlyLate() {
        for (int i = 0; i < 10_000; i++) {
            add(Duration.ofSeconds(1).plusNanos(1_000L * i));
        }

        clock.advance(Duration.ofMillis(1_012));

        assertThat(timeouts).hasSize(10_000);
        assertThat(Set.copyOf(timeouts)).hasSizeLessThan(100);
    }

    private Future<?> add(Duration timeout) {
        Future<?> call = new CompletableFuture<Void>();
        deadlines.add(
                call, timeout, () -> timeouts.add(Duration.ofNanos(clock.monotonicNanos() - ManualClock.START_NANOS)));
        return call;
    }
}
