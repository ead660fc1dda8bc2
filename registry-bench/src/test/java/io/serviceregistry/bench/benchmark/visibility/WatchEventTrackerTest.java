package io.serviceregistry.bench.benchmark.visibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.serviceregistry.bench.report.LatencyHistogram;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchEventTrackerTest {
    private static final long MILLI = 1_000_000L;

    private final LatencyHistogram first = new LatencyHistogram("first");
    private final LatencyHistogram second = new LatencyHistogram("second");
    private final VisibilityErrorCollector errors = new VisibilityErrorCollector();
    private final WatchEventTracker joined = new WatchEventTracker("joined", List.of(first, second), errors);

    @Test
    void recordsTheLatencyOfEachWatch() {
        joined.expect("i-1", 100 * MILLI, true);

        joined.onEvent(1, "i-1", 107 * MILLI);
        joined.onEvent(0, "i-1", 103 * MILLI);

        assertThat(first.summary().maxMillis()).isCloseTo(3, within(0.01));
        assertThat(second.summary().maxMillis()).isCloseTo(7, within(0.01));
        assertThat(joined.allReceived()).isTrue();
        assertThat(errors.violations()).isEmpty();
    }

    @Test
    void listsTheMissingEventsOfEachWatch() {
        joined.expect("i-2", 0, true);
        joined.expect("i-1", 0, true);

        joined.onEvent(0, "i-1", MILLI);
        joined.onEvent(0, "i-2", MILLI);

        assertThat(joined.allReceived()).isFalse();
        assertThat(joined.missing(0)).isEmpty();
        assertThat(joined.missing(1)).containsExactly("i-1", "i-2");
    }

    @Test
    void warmUpEventsAreRequiredButNotMeasured() {
        joined.expect("i-1", 0, false);
        assertThat(joined.missing(0)).containsExactly("i-1");

        joined.onEvent(0, "i-1", MILLI);

        assertThat(joined.missing(0)).isEmpty();
        assertThat(first.summary().count()).isZero();
    }

    @Test
    void expectsNoEventForAFailedCall() {
        joined.expect("i-1", 0, true);
        joined.forget("i-1");

        joined.onEvent(0, "i-1", MILLI); // The failed call was applied anyway.
        joined.onEvent(0, "i-of-another", MILLI);

        assertThat(joined.allReceived()).isTrue();
        assertThat(first.summary().count()).isZero();
        assertThat(errors.violations()).isEmpty();
    }

    @Test
    void duplicateEventViolatesUnique() {
        joined.expect("i-1", 0, true);

        joined.onEvent(0, "i-1", MILLI);
        joined.onEvent(1, "i-1", MILLI);
        assertThat(errors.violations()).isEmpty();
        joined.onEvent(0, "i-1", 2 * MILLI);

        assertThat(errors.violations()).singleElement().satisfies(violation -> {
            assertThat(violation.promise()).isEqualTo("Unique");
            assertThat(violation.what()).contains("watch 0", "i-1 joined");
        });
        assertThat(first.summary().count()).isEqualTo(1);
    }

    @Test
    void prematureExpiryViolatesNoEarlyExpiry() {
        WatchEventTracker left = new WatchEventTracker("left", List.of(first), errors);
        left.expect("in-time", 1_000 * MILLI, true);
        left.expect("early", 1_000 * MILLI, true);

        left.onEvent(0, "in-time", 999 * MILLI); // Within the 1 ms resolution of registry time.
        assertThat(errors.violations()).isEmpty();
        left.onEvent(0, "early", 998 * MILLI);

        assertThat(errors.violations())
                .singleElement()
                .satisfies(violation -> assertThat(violation.promise()).isEqualTo("NoEarlyExpiry"));
    }
}
