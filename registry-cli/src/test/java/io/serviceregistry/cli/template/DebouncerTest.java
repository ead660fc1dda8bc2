package io.serviceregistry.cli.template;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DebouncerTest {
    private final Debouncer<Character> period = new Debouncer<>(Duration.ofNanos(2));

    /** Each character of {@code values} is the value at one tick. A dot in {@code expected} means that nothing is due at that tick. */
    @ParameterizedTest
    @CsvSource({"aaaa, a...", "abcddddd, a....d..", "abcdefghijklm, a..........l."})
    void firstValueIsDueImmediatelyAndLaterOnesAfterAQuietPeriodOrTheMaximumDelay(String values, String expected) {
        StringBuilder due = new StringBuilder();
        for (int tick = 0; tick < values.length(); tick++) {
            due.append(period.isDue(values.charAt(tick), tick) ? values.charAt(tick) : '.');
        }

        assertThat(due).hasToString(expected);
    }

    @Test
    void anUnchangedValueIsDueAgainButNeverInterruptsAQuietPeriod() {
        long delay = Debouncer.RETRY_DELAY.toNanos();
        assertThat(period.isDue('a', 0)).isTrue();

        assertThat(period.isDue('a', delay - 1)).isFalse();
        assertThat(period.isDue('a', delay)).isTrue();
        assertThat(period.isDue('b', 2 * delay)).isFalse();
    }

    @Test
    void retryMakesAnUnchangedValueDueAgain() {
        assertThat(period.isDue('a', 0)).isTrue();
        period.retry(0);

        assertThat(period.isDue('a', Debouncer.RETRY_DELAY.toNanos() - 1)).isFalse();
        assertThat(period.isDue('a', Debouncer.RETRY_DELAY.toNanos())).isTrue();
    }
}
