package io.serviceregistry.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class TerminalTest {

    @Test
    void usesColorsOnlyOnATty() {
        assertThat(Terminal.ofProcess(true, false, Map.of()).style()).isEqualTo(ColorMode.COLOURED);
        assertThat(Terminal.ofProcess(false, false, Map.of()).style()).isEqualTo(ColorMode.PLAIN);
    }

    @Test
    void honorsNoColorAndDumbTerminals() {
        assertThat(Terminal.ofProcess(true, false, Map.of("NO_COLOR", "1")).style())
                .isEqualTo(ColorMode.PLAIN);
        assertThat(Terminal.ofProcess(true, false, Map.of("TERM", "dumb")).style())
                .isEqualTo(ColorMode.PLAIN);
        assertThat(Terminal.ofProcess(true, false, Map.of("NO_COLOR", "")).style())
                .as("no-color.org: an empty value is ignored")
                .isEqualTo(ColorMode.COLOURED);
    }
}
