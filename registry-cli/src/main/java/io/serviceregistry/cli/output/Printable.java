package io.serviceregistry.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Text of others within a line of ours: what would break the line, steer the terminal or not be seen is shown by an escape. */
public final class Printable {
    private static final Pattern ESCAPED = Pattern.compile("[\\p{C}\\p{Z}&&[^ ]]");

    private Printable() {}

    /** The text, on one line. */
    public static String of(String text) {
        return ESCAPED.matcher(text).replaceAll(found -> Matcher.quoteReplacement(escape(found.group())));
    }

    /** Returns JSON on one line, with the same characters escaped. A parser reads the same values from it. */
    public static String json(JsonNode json) {
        return ESCAPED.matcher(json.toString())
                .replaceAll(found ->
                        found.group().chars().mapToObj("\\\\u%04x"::formatted).collect(Collectors.joining()));
    }

    private static String escape(String character) {
        return switch (character) {
            case "\n" -> "\\n";
            case "\r" -> "\\r";
            case "\t" -> "\\t";
            default -> "\\u%04x".formatted(character.codePointAt(0));
        };
    }
}
