package io.serviceregistry.node.config.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the accepted syntax of durations and sizes. */
class DurationsAndSizesTest {
    @ParameterizedTest
    @CsvFileSource(resources = "/durations.csv", delimiter = '|', numLinesToSkip = 2)
    void parsesDurationsLikeRegistryctl(String text, @Nullable Long millis) {
        if (millis == null) {
            assertThatThrownBy(() -> DurationFormat.parse("lease.grace", text))
                    .hasMessageStartingWith("lease.grace: \"" + text + "\" (expected: a duration");
        } else {
            assertThat(DurationFormat.parse("lease.grace", text)).isEqualTo(Duration.ofMillis(millis));
        }
    }

    @ParameterizedTest
    @CsvSource({"64Mi, 67108864", "1.5MB, 1572864", "0.5 Gi, 536870912", "1.1k, 1126", "1073741824B, 1073741824"})
    void parsesFractionsAndKubernetesUnits(String text, long bytes) {
        assertThat(ByteSizeFormat.parse("kv.max-size", text)).isEqualTo(bytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1,5MB", "1,024KB", "1.024B", "1.5", "64i", "-1MB"})
    void rejectsAmbiguousSizes(String text) {
        assertThatThrownBy(() -> ByteSizeFormat.parse("kv.max-size", text)).hasMessageContaining("expected: a size");
    }

    @ParameterizedTest
    @CsvSource({"64MB, 64", "64MiB, 64", "64 mb, 64", "64m, 64", "65536K, 64", "1GiB, 1024", "67108864B, 64"})
    void parsesCommonSizeUnits(String text, int megabytes) {
        assertThat(ByteSizeFormat.parse("raft.snapshot-size", text)).isEqualTo((long) megabytes << 20);
    }
}
