package io.serviceregistry.bench.benchmark.features;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.testkit.Unchecked;
import java.util.regex.Pattern;

/** The text of a response or the output of a program. The time of its checks does not count. */
record Reply(String text, Stopwatch stopwatch) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int MAX_QUOTED = 300;

    /** Fails unless the text contains a regular expression. */
    Reply has(String regex) {
        require(stopwatch.exclude(() -> Pattern.compile(regex).matcher(text).find()), regex);
        return this;
    }

    /** Fails unless the text contains a regular expression exactly that often. */
    Reply has(long count, String regex) {
        long found = stopwatch.exclude(
                () -> Pattern.compile(regex).matcher(text).results().count());
        require(found == count, count + " times " + regex + ", not " + found);
        return this;
    }

    /** Returns the value at a JSON pointer, or fails if there is none. */
    String field(String pointer) {
        String value = Unchecked.get(() -> JSON.readTree(text)).at(pointer).asText();
        require(!value.isEmpty(), pointer);
        return value;
    }

    private void require(boolean condition, String expected) {
        if (!condition) {
            throw new IllegalStateException("wrong response (expected: " + expected + "): "
                    + text.substring(0, Math.min(text.length(), MAX_QUOTED)));
        }
    }
}
