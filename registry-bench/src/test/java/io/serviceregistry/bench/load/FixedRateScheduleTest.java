package io.serviceregistry.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class FixedRateScheduleTest {
    @Test
    void callsAreDueAtTheRate() {
        FixedRateSchedule schedule = new FixedRateSchedule(5_000, 4);

        assertThat(schedule.dueNanos(0)).isEqualTo(5_000);
        assertThat(schedule.dueNanos(1)).isEqualTo(250_005_000);
        assertThat(schedule.dueNanos(4)).isEqualTo(1_000_005_000);
    }

    @Test
    void roundingErrorsDoNotAccumulate() {
        // A third of a second is not a whole number of nanoseconds; summing rounded intervals would drift by 1 ms here.
        assertThat(new FixedRateSchedule(0, 3).dueNanos(3_000_000)).isEqualTo(1_000_000_000_000_000L);
    }

    @Test
    void rejectsARateThatIsNotPositive() {
        assertThatThrownBy(() -> new FixedRateSchedule(0, 0)).hasMessageContaining("callsPerSecond: 0.0");
        assertThatThrownBy(() -> new FixedRateSchedule(0, Double.NaN)).hasMessageContaining("callsPerSecond: NaN");
    }
}
