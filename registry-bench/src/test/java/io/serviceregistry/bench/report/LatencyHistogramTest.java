package io.serviceregistry.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import org.junit.jupiter.api.Test;

class LatencyHistogramTest {
    private static final long MILLI = 1_000_000L;

    private final LatencyHistogram latency = new LatencyHistogram("acknowledged");

    @Test
    void summarizesTheSamples() {
        for (int i = 1; i <= 1000; i++) {
            latency.record(i * MILLI);
        }

        LatencyHistogram.Summary summary = latency.summary();

        assertThat(summary.name()).isEqualTo("acknowledged");
        assertThat(summary.count()).isEqualTo(1000);
        assertThat(summary.p50Millis()).isCloseTo(500, within(1.0));
        assertThat(summary.p99Millis()).isCloseTo(990, within(1.0));
        assertThat(summary.maxMillis()).isCloseTo(1000, within(1.0));
    }

    @Test
    void toStringShowsPercentiles() {
        assertThat(latency).hasToString("none");

        latency.record(7 * MILLI);

        assertThat(latency).hasToString("p50 7 ms, p90 7 ms, p99 7 ms, max 7 ms");
    }

    @Test
    void clampsLatencyToTheMaximum() {
        latency.record(1_000_000 * MILLI);

        assertThat(latency.summary().maxMillis()).isCloseTo(120_000, within(200.0));
    }

    @Test
    void recordsANegativeLatencyAsZero() {
        latency.record(-MILLI / 2); // Possible because registry time is rounded to milliseconds.

        assertThat(latency.summary().count()).isEqualTo(1);
        assertThat(latency.summary().maxMillis()).isCloseTo(0, within(0.001));
    }
}
