package io.serviceregistry.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ProgressLineTest {
    private static final String CLEAR_LINE = "\r\u001b[K";

    private final ManualClock clock = new ManualClock();
    private final RecordingTerminal recording = new RecordingTerminal();

    @Test
    void printsAtMostOneLinePerSecondWithoutATerminal() {
        try (ProgressLine line = new ProgressLine(recording.terminal(), clock, false)) {
            line.bytes("verifying", 1 << 20, 4 << 20);
            clock.sleep(Duration.ofSeconds(1));
            line.bytes("verifying", 2 << 20, 4 << 20);
            line.bytes("verifying", 3 << 20, 4 << 20);
            clock.sleep(Duration.ofSeconds(1));
            line.bytes("n1:7401", 4 << 20);
        }
        assertThat(recording.err().lines())
                .containsExactly("verifying: 50 %, 2,048 of 4,096 KiB, 2,048 KiB/s", "n1:7401: 4,096 KiB, 2,048 KiB/s");
    }

    @Test
    void overwritesAndErasesTheBarOnATerminal() {
        Terminal terminal = recording.interactiveTerminal();
        try (ProgressLine line = new ProgressLine(terminal, clock, false)) {
            clock.sleep(Duration.ofMillis(100));
            line.bytes("verifying", 512, 1024);
            line.step("writing");
            terminal.notice("a word in between");
            line.step("still writing");
        }
        terminal.print("done");
        assertThat(recording.err())
                .isEqualTo(CLEAR_LINE + "verifying: [############------------] 50 %, 0 of 1 KiB, 5 KiB/s" + CLEAR_LINE
                        + "writing" + CLEAR_LINE + "a word in between" + System.lineSeparator() + CLEAR_LINE
                        + "still writing" + CLEAR_LINE);
    }

    @Test
    void zeroTotalIsShownAsComplete() {
        clock.sleep(Duration.ofSeconds(1));
        try (ProgressLine line = new ProgressLine(recording.interactiveTerminal(), clock, false)) {
            clock.sleep(Duration.ofSeconds(1));
            line.bytes("verifying", 0, 0);
        }
        assertThat(recording.err()).contains("[########################] 100 %");
    }
}
