package io.serviceregistry.bench.benchmark.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FailoverBenchmarkTest {
    @Test
    void firstSecondOfANewLeaderStartsAtTheEndOfTheOutage() {
        List<Long> acks = Stream.of(0L, 2L, 4L, 800L, 830L, 835L, 1_300L, 1_900L)
                .map(millis -> millis * 1_000_000)
                .toList();
        FailoverBenchmark.Failover kill = new FailoverBenchmark.Failover(acks, 3_000_000);

        assertThat(kill.resumedNanos()).isEqualTo(800_000_000);
        assertThat(kill.p99MillisFrom(kill.resumedNanos())).isEqualTo(465);
    }

    @Test
    void anOutageIsTheTimeBetweenTheWritesAroundTheKill() {
        assertThat(FailoverBenchmark.longestGapNanos(List.of(10L, 20L, 920L, 930L), 25))
                .isEqualTo(900);
    }

    @Test
    void writeAcknowledgedJustAfterTheKillDoesNotEndTheOutage() {
        // The write acknowledged at 26 was already in flight when the leader was killed.
        assertThat(FailoverBenchmark.longestGapNanos(List.of(10L, 20L, 26L, 920L, 930L), 25))
                .isEqualTo(894);
    }

    @Test
    void ignoresGapsBeforeTheKill() {
        assertThat(FailoverBenchmark.longestGapNanos(List.of(10L, 510L, 600L, 700L), 550))
                .isEqualTo(100);
    }
}
