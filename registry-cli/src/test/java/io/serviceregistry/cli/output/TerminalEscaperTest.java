package io.serviceregistry.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import org.junit.jupiter.api.Test;

class TerminalEscaperTest {
    @Test
    void jsonEscapesControlAndInvisibleCharactersAndKeepsItsValues() throws IOException {
        String escaped = "{\"k\\u009b\":\"\u00fc \\u202e\\udb40\\udc01\\n\"}";
        JsonNode json = new ObjectMapper().readTree(escaped);

        assertThat(TerminalEscaper.json(json)).isEqualTo(escaped);
    }

    @Test
    void jsonHasTheValuesThatJacksonWrites() {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("long", Long.MAX_VALUE)
                .put("unsigned", new BigInteger("18446744073709551615"))
                .put("decimal", new BigDecimal("33.30"))
                .put("double", 0.1)
                .put("float", 0.1f)
                .put("undefined", Double.NaN)
                .put("bytes", new byte[] {0, -1})
                .putNull("none");
        json.putArray("list").add(true).addObject();

        assertThat(TerminalEscaper.json(json)).isEqualTo(json.toString());
    }
}
