package io.serviceregistry.node.protocol.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.output.LogRateLimiter;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RateLimitedLogTest {
    private final List<String> lines = new ArrayList<>();
    private final ManualClock clock = new ManualClock();
    private final RateLimitedLog log = new RateLimitedLog(lines::add, clock);

    @Test
    void suppressesRepeatedWarningsForAnHourAndLogsOthers() {
        logFifteenWarnings();
        assertThat(lines).hasSize(LogRateLimiter.MAX_LINES_PER_MINUTE);

        clock.advance(Duration.ofMinutes(1));
        logFifteenWarnings();
        assertThat(lines).hasSize(15).doesNotHaveDuplicates();

        clock.advance(Duration.ofHours(1));
        log.warn("key 0");
        assertThat(lines).hasSize(16);
    }

    private void logFifteenWarnings() {
        IntStream.range(0, 15).forEach(key -> log.warn("key " + key));
    }
}
