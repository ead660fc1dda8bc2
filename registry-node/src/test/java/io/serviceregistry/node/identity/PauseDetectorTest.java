package io.serviceregistry.node.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** Tests which gaps count as a pause of the process, and when a pause is settled. */
class PauseDetectorTest {
    private static final Duration PAUSE = Duration.ofMillis(2_001);

    private final ManualClock clock = new ManualClock();
    private final PauseDetector detector = new PauseDetector(clock);

    @Test
    void aSlowStartIsNoPause() {
        assertThat(detector.hasUncheckedPause()).isFalse();
        clock.advance(Duration.ofMinutes(1));

        assertThat(detector.tick()).isZero();
        assertThat(detector.hasUncheckedPause()).isFalse();
    }

    @Test
    void onlyAGapOfMoreThanTwoSecondsIsAPause() {
        for (int i = 0; i < 10; i++) {
            detector.tick();
            clock.advance(Duration.ofSeconds(2));
        }
        assertThat(detector.hasUncheckedPause()).isFalse();

        clock.advance(PAUSE);

        assertThat(detector.hasUncheckedPause()).as("before the next tick").isTrue();
    }

    @Test
    void aPauseDuringTheCheckNeedsACheckOfItsOwn() {
        detector.tick();
        clock.advance(PAUSE);
        long first = detector.tick();
        clock.advance(PAUSE);
        long second = detector.tick();

        detector.onChecked(first);
        assertThat(detector.hasUncheckedPause()).isTrue();

        detector.onChecked(second);
        detector.onChecked(first);
        assertThat(detector.hasUncheckedPause()).isFalse();
    }
}
