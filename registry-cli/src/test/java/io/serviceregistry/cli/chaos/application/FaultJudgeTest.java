package io.serviceregistry.cli.chaos.application;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.chaos.probe.ProbeCall;
import io.serviceregistry.cli.chaos.probe.ProbePeriod;
import io.serviceregistry.cli.compose.ContainerFault;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Judges a fault that lasts from second 0 to second 100, during which a single call fails. */
class FaultJudgeTest {
    @ParameterizedTest
    @CsvSource({
        // kind, when the instance left discovery, when the call started, how long it took, remedy
        "APP_PAUSE, 15, 1, 2,",
        "APP_PAUSE, 15, 16, 2,",
        "APP_PAUSE, 15, 1, 5, SET_TIMEOUT",
        "APP_KILL, 15, 17, 0, FOLLOW_DISCOVERY",
        "APP_KILL, , 70, 1, SHORTEN_LEASE",
        "APP_STOP, 0, 4, 0, FOLLOW_DISCOVERY",
        "APP_STOP, 0, 0, 0, DRAIN",
        "APP_STOP, , 4, 5, DRAIN",
        "APP_STOP, 0, 101, 0, REGISTER_WHEN_READY",
        "OUTAGE, , 4, 5, CACHE_INSTANCES",
        "PAUSE, , 4, 1, LIST_ALL_NODES"
    })
    void theOrderOfEventsDecides(
            ContainerFault kind, @Nullable Long left, long start, long duration, @Nullable ChaosRemedy remedy) {
        assertThat(FaultJudge.judge(evidence(kind, left, start, duration), thresholds("0", false)).stream()
                        .map(FaultOutcome.Finding::remedy)
                        .distinct())
                .isEqualTo(Stream.ofNullable(remedy).toList());
    }

    @Test
    void anExplicitLimitAlsoAllowsHungAndLateCalls() {
        FaultEvidence evidence = evidence(ContainerFault.APP_PAUSE, 15L, 20, 5);
        assertThat(FaultJudge.judge(evidence, thresholds("0", false))).hasSize(2);
        assertThat(FaultJudge.judge(evidence, thresholds("0", true))).isEmpty();
        assertThat(FaultJudge.judge(evidence, thresholds("1", false))).isEmpty();
    }

    private static ChaosThresholds thresholds(String failed, boolean countsOnly) {
        return new ChaosThresholds(
                CallLimit.parse("", failed),
                CallLimit.parse("", "30"),
                countsOnly,
                CallLimit.parse("", "25%"),
                Duration.ofSeconds(5),
                Duration.ofSeconds(60));
    }

    private static FaultEvidence evidence(ContainerFault kind, @Nullable Long left, long start, long duration) {
        List<ProbeCall> calls = LongStream.range(0, 110)
                .mapToObj(second -> second == start
                        ? new ProbeCall(second * 1000, (second + duration) * 1000, "HTTP 502", false)
                        : new ProbeCall(second * 1000, second * 1000, null, false))
                .toList();
        return new FaultEvidence(
                kind,
                OutageEvent.NOTHING,
                false,
                0,
                left == null ? null : left * 1000,
                100_000,
                List.of(),
                List.of(),
                true,
                5000,
                new ProbePeriod(0, 110_000, calls));
    }
}
