package io.serviceregistry.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class TerminalEscaperTest {
    @Test
    void jsonEscapesControlAndInvisibleCharactersAndKeepsItsValues() throws IOException {
        String escaped = "{\"k\\u009b\":\"\u00fc \\u202e\\udb40\\udc01\\n\"}";
        JsonNode json = new ObjectMapper().readTree(escaped);

        assertThat(TerminalEscaper.json(json)).isEqualTo(escaped);
    }
}
