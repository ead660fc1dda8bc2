package io.serviceregistry.node.protocol.http.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.MediaType;
import com.sun.management.ThreadMXBean;
import io.serviceregistry.node.api.error.FieldValidationException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that JSON syntax errors report their position and cause. */
class JsonRequestParserTest {
    /** Returns malformed bodies with their expected messages. In the table, ¶ stands for a line break. */
    static Stream<String[]> mistakes() {
        return """
                {"a":1,} | line 1, column 8: Unexpected character ('}'
                {"a":[1,2,¶ ]} | line 2, column 2: Unexpected character (']'
                {"a":1,¶ "b": } | line 2, column 7: Unexpected character ('}'
                {"a":1,¶ "b":{"c":2} | line 2, column 13: Unexpected end-of-input
                {"a":"x | line 1, column 8: Unexpected end-of-input
                {"a":NaN} | line 1, column 9: Non-standard token 'NaN'
                {"a":nil} | line 1, column 6: Unrecognized token 'nil'
                {a:1} | line 1, column 2: Unexpected character ('a'
                {"a":1 "b":2} | line 1, column 8: Unexpected character ('"'
                {"a":1] | line 1, column 7: Unexpected close marker ']'
                {"a":"C:\\data"} | line 1, column 10: Unrecognized character escape 'd'
                {"a":1 /* one */} | line 1, column 8: Unexpected character ('/'
                {"a":1} {} | line 1, column 9: unexpected content after the JSON value
                {"a":1,"a":2} | line 1, column 11: Duplicate field 'a'
                {"a":1e9999999999} | line 1, column 6: the exponent of a number is too large
                <html> | line 1, column 1: Unexpected character ('<'
                service=a&address=h | line 1, column 1: Unrecognized token 'serv
                """.lines().map(line -> line.replace('¶', '\n').split(" \\| "));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void syntaxErrorHasPositionAndCause(String text, String expected) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(FieldValidationException.class)
                .hasMessageStartingWith("body: " + expected)
                .hasMessageContaining(" (expected: one JSON value");
    }

    @Test
    void excessiveNestingErrorHasPosition() {
        assertThatThrownBy(() -> read("\n" + "[".repeat(100)))
                .hasMessageStartingWith("body: line 2, column 66: Document nesting depth (65) exceeds");
    }

    @Test
    void anUnquotedSecretIsNotRepeated() {
        assertThatThrownBy(() -> read("{\"token\":reg_a_secret}"))
                .hasMessageContaining("Unrecognized token")
                .hasMessageNotContaining("secret");
    }

    @Test
    void latin1IsRejectedEvenIfItIsDeclared() {
        MediaType latin1 = MediaType.JSON.withCharset(StandardCharsets.ISO_8859_1);
        AggregatedHttpRequest request = AggregatedHttpRequest.of(HttpMethod.POST, "/", latin1, "[\"Müller\"]");

        assertThatThrownBy(() -> JsonRequestParser.read(request, bytes -> {}))
                .hasMessageContaining("Invalid UTF-8 start byte 0xfc");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\0\0[\0", "\0\0\0[\0"})
    void binaryDataIsAnInvalidField(String body) {
        assertThatThrownBy(() -> read(body)).isInstanceOf(FieldValidationException.class);
    }

    @Test
    void theNamesOfEarlierBodiesDoNotMakeALaterOneCostly() {
        for (int i = 0; i < 100; i++) {
            assertThat(read("{\"" + "a".repeat(40_000) + i + "\":0}").size()).isOne();
        }
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();

        JsonNode small = read("{\"another\":0}");

        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(1 << 20);
        assertThat(small.has("another")).isTrue();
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
