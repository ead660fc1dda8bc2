package io.serviceregistry.cli.text;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;

/** Reads the JSON of Consul's API and files. Limits the tokens, because a tree can be thirty times as large as its text. */
public final class ConsulJson {
    /** Covers 32 MiB of a real catalog, which has about nine bytes for each token, unless the heap is too small for its tree. */
    static final int MAX_TOKENS = (int) Math.min(6_000_000, Runtime.getRuntime().maxMemory() / 64);

    /** Completes a sentence about a text that exceeds the limits. */
    public static final String TOO_LARGE =
            "has more than " + MAX_TOKENS + " JSON names, values and brackets, or a value that is too long or too deep";

    public static final ObjectReader READER = new JsonMapper(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxTokenCount(MAX_TOKENS)
                            .build())
                    .build())
            .reader();

    private ConsulJson() {}

    /** Completes a sentence about a text that could not be read, without quoting it. */
    public static String describe(JsonProcessingException failure) {
        return failure instanceof StreamConstraintsException ? TOO_LARGE : "is not JSON";
    }

    /** Returns true if a text has too many tokens for {@link #READER}. Builds no tree. */
    public static boolean isTooLarge(String text) {
        if (text.length() <= MAX_TOKENS) {
            return false;
        }
        try (JsonParser parser = READER.createParser(text)) {
            parser.nextToken();
            parser.skipChildren();
            return false;
        } catch (IOException e) {
            return e instanceof StreamConstraintsException;
        }
    }
}
