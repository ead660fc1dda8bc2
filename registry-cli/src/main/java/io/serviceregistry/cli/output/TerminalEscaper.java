package io.serviceregistry.cli.output;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Escapes line breaks, control characters and invisible characters in untrusted text before it is printed. */
public final class TerminalEscaper {
    private static final Pattern ESCAPED = Pattern.compile("[\\p{C}\\p{Z}&&[^ ]]");

    private TerminalEscaper() {}

    /** Returns the text as a single line that is safe to print to a terminal. */
    public static String escape(String text) {
        return ESCAPED.matcher(text).replaceAll(found -> Matcher.quoteReplacement(escapeCharacter(found.group())));
    }

    /** Returns the JSON as a single line that is safe to print to a terminal. Escaping does not change the parsed values. */
    public static String json(JsonNode json) {
        return ESCAPED.matcher(json.toString())
                .replaceAll(found ->
                        found.group().chars().mapToObj("\\\\u%04x"::formatted).collect(Collectors.joining()));
    }

    private static String escapeCharacter(String character) {
        return switch (character) {
            case "\n" -> "\\n";
            case "\r" -> "\\r";
            case "\t" -> "\\t";
            default -> "\\u%04x".formatted(character.codePointAt(0));
        };
    }
}
