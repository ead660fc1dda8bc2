package io.serviceregistry.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.node.service.InvalidFieldException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that JSON syntax errors report their position and cause. */
class RequestJsonTest {
    /** Returns malformed bodies with their expected messages. In the table, ¶ stands for a line break. */
    static Stream<String[]> mistakes() {
        return """
                {"a":1,} | line 1, column 8: nothing between a comma and }
                {"a":[1,2,¶ ]} | line 2, column 2: nothing between a comma and ]
                {"a":1,¶ "b": } | line 2, column 7: "}" is no JSON here
                {"a":1,¶ "b":{"c":2} | line 2, column 13: it ends too early: a quote or a bracket is open
                {"a":"x | line 1, column 8: it ends too early: a quote or a bracket is open
                {"a":NaN} | line 1, column 6: "NaN" is no JSON; texts and names are in double quotes
                {"a":-Infinity} | line 1, column 6: "-Infinity" is no JSON; texts and names are in double quotes
                {"a":True} | line 1, column 6: "True" is no JSON; texts and names are in double quotes
                {"a":nil} | line 1, column 6: "nil" is no JSON; texts and names are in double quotes
                {a:1} | line 1, column 2: "a" is no JSON; texts and names are in double quotes
                {'a':1} | line 1, column 2: "'" is no JSON; texts and names are in double quotes
                {"a":1 "b":2} | line 1, column 8: no comma or colon before a quote
                {"a":1] | line 1, column 7: "]" is no JSON here
                {"a":"C:\\data"} | line 1, column 10: \\d is no escape; a backslash is written \\\\
                {"a":1 /* one */} | line 1, column 8: "/" is no JSON here
                {"a":1} {} | line 1, column 9: more follows the end of the value
                {"a":1,"a":2} | line 1, column 11: the name before it is in the object already
                <html> | line 1, column 1: "<" is no JSON here
                service=a&address=http%3A%2F%2Fh%3A1 | a form, name=value, and no JSON
                """.lines().map(line -> line.replace('¶', '\n').split(" \\| "));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void aMistakeHasAPlaceAndACause(String text, String said) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(InvalidFieldException.class)
                .hasMessageStartingWith("body: " + said + " (expected: one JSON value");
    }

    @Test
    void whatIsTooDeepHasAPlaceToo() {
        assertThatThrownBy(() -> read("\n" + "[".repeat(100)))
                .hasMessageStartingWith("body: line 2, column 66: nested too deep, or a number or name too long");
    }

    @Test
    void nothingIsNoMistake() {
        assertThat(read(" ").isMissingNode()).isTrue();
    }

    private static JsonNode read(String text) {
        return RequestJson.read(AggregatedHttpRequest.of(HttpMethod.POST, "/register", MediaType.JSON, text));
    }
}
