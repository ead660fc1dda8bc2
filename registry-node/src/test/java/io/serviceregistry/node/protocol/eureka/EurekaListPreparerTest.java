package io.serviceregistry.node.protocol.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class EurekaListPreparerTest {
    private final ManualClock clock = new ManualClock();
    private final Queue<RuntimeException> failures = new ArrayDeque<>();
    private final List<Long> secondsOfAttempts = new ArrayList<>();
    private final EurekaListPreparer preparer = new EurekaListPreparer(new ManualScheduler(clock), () -> {
        secondsOfAttempts.add(
                Duration.ofNanos(clock.nowNanos() - ManualClock.START_NANOS).toSeconds());
        return failures.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(failures.remove());
    });

    @Test
    void preparesTheListAsSoonAsTheNodeServesReadsAndThenEveryThirtySeconds() {
        var starting = new NotServingException(NotServingException.Reason.NOT_READY, "starting");
        failures.addAll(List.of(starting, starting));

        preparer.start();
        clock.advance(Duration.ofSeconds(70));

        assertThat(secondsOfAttempts).containsExactly(0L, 1L, 2L, 32L, 62L);
    }

    @Test
    void continuesAfterAnUnexpectedFailure() {
        failures.add(new IllegalStateException("injected"));

        preparer.start();
        clock.advance(Duration.ofSeconds(40));

        assertThat(secondsOfAttempts).containsExactly(0L, 30L);
    }
}
