package io.serviceregistry.node.protocol.http.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.node.api.error.FieldValidationException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that JSON syntax errors report their position and cause. */
class JsonRequestParserTest {
    /** Returns malformed bodies with their expected messages. In the table, ¶ stands for a line break. */
    static Stream<String[]> mistakes() {
        return """
                {"a":1,} | line 1, column 8: trailing comma before }
                {"a":[1,2,¶ ]} | line 2, column 2: trailing comma before ]
                {"a":1,¶ "b": } | line 2, column 7: "}" is not valid JSON here
                {"a":1,¶ "b":{"c":2} | line 2, column 13: unexpected end of input: unclosed quote or bracket
                {"a":"x | line 1, column 8: unexpected end of input: unclosed quote or bracket
                {"a":NaN} | line 1, column 6: "NaN" is not valid JSON; strings and names need double quotes
                {"a":-Infinity} | line 1, column 6: "-Infinity" is not valid JSON; strings and names need double quotes
                {"a":True} | line 1, column 6: "True" is not valid JSON; strings and names need double quotes
                {"a":nil} | line 1, column 6: "nil" is not valid JSON; strings and names need double quotes
                {a:1} | line 1, column 2: "a" is not valid JSON; strings and names need double quotes
                {'a':1} | line 1, column 2: "'" is not valid JSON; strings and names need double quotes
                {"a":1 "b":2} | line 1, column 8: missing comma or colon before a quote
                {"a":1] | line 1, column 7: "]" is not valid JSON here
                {"a":"C:\\data"} | line 1, column 10: \\d is not a valid escape; write a backslash as \\\\
                {"a":1 /* one */} | line 1, column 8: "/" is not valid JSON here
                {"a":1} {} | line 1, column 9: unexpected content after the JSON value
                {"a":1,"a":2} | line 1, column 11: duplicate field name
                <html> | line 1, column 1: "<" is not valid JSON here
                service=a&address=http%3A%2F%2Fh%3A1 | form data (name=value) instead of JSON
                """.lines().map(line -> line.replace('¶', '\n').split(" \\| "));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void syntaxErrorHasPositionAndCause(String text, String expected) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(FieldValidationException.class)
                .hasMessageStartingWith("body: " + expected + " (expected: one JSON value");
    }

    @Test
    void excessiveNestingErrorHasPosition() {
        assertThatThrownBy(() -> read("\n" + "[".repeat(100)))
                .hasMessageStartingWith("body: line 2, column 66: nested too deeply, or a number or name is too long");
    }

    @Test
    void blankBodyIsAMissingNode() {
        assertThat(read(" ").isMissingNode()).isTrue();
    }

    private static JsonNode read(String text) {
        return JsonRequestParser.read(
                AggregatedHttpRequest.of(HttpMethod.POST, "/register", MediaType.JSON, text), bytes -> {});
    }
}
