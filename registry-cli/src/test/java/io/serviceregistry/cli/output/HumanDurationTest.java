package io.serviceregistry.cli.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

class HumanDurationTest {

    @ParameterizedTest
    @CsvFileSource(files = "../registry-node/src/test/resources/durations.csv", delimiter = '|', numLinesToSkip = 2)
    void parsesTheSameSyntaxAsTheNodeConfiguration(String text, @Nullable Long millis) {
        if (millis == null) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> HumanDuration.parse(text))
                    .withMessageContaining("'" + text + "'");
        } else {
            assertThat(HumanDuration.parse(text)).isEqualTo(Duration.ofMillis(millis));
        }
    }

    @Test
    void rejectsANumberWithoutAUnit() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HumanDuration.parse("30"))
                .withMessageContaining("such as 30ms or 30s");
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0s",
        "1, 1ms",
        "320, 320ms",
        "1000, 1s",
        "4321, 4.3s",
        "4049, 4s",
        "9999, 9.9s",
        "10900, 10s",
        "59999, 59s",
        "60000, 1m",
        "299400, 4m59s",
        "3600000, 1h",
        "3900000, 1h5m",
        "86400000, 1d",
        "97200000, 1d3h"
    })
    void showsTwoUnitsAtMost(long millis, String text) {
        assertThat(HumanDuration.format(Duration.ofMillis(millis))).isEqualTo(text);
    }

    @Test
    void formatsNegativeDurations() {
        assertThat(HumanDuration.format(Duration.ofSeconds(-5))).isEqualTo("-5s");
    }
}
