package io.serviceregistry.node.net.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadinessCheckTrackerTest {
    private static final Duration MAX_INTERVAL = Duration.ofMillis(2_500);

    private final ManualClock clock = new ManualClock();
    private final ReadinessCheckTracker checks = new ReadinessCheckTracker(clock);

    @ParameterizedTest
    @CsvSource({"3,1000", "3,2000", "500,10"})
    void regularChecksAreExpectedForTwoMoreIntervals(int count, int intervalMillis) {
        check(count, intervalMillis, true);
        Duration twoIntervals = Duration.ofMillis(2L * intervalMillis);

        assertThat(checks.findTimeToNextCheck(MAX_INTERVAL)).contains(twoIntervals);
        clock.advance(twoIntervals);
        assertThat(checks.findTimeToNextCheck(MAX_INTERVAL)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"0,1000", "2,2000", "10,100", "10,5000"})
    void singleChecksBurstsAndRareChecksDoNotDelayAStop(int count, int intervalMillis) {
        check(count, intervalMillis, true);

        assertThat(checks.findTimeToNextCheck(MAX_INTERVAL)).isEmpty();
    }

    @Test
    void aScriptThatHasWaitedForTheStartDoesNotDelayAStop() {
        check(10, 1_000, false);
        check(1, 1_000, true);

        assertThat(checks.findTimeToNextCheck(MAX_INTERVAL)).isEmpty();
    }

    private void check(int count, int intervalMillis, boolean passed) {
        for (int i = 0; i < count; i++) {
            clock.advance(Duration.ofMillis(intervalMillis));
            checks.onCheck(passed);
        }
    }
}
