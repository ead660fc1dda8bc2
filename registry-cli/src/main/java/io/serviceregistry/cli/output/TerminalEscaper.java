package io.serviceregistry.cli.output;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Escapes line breaks, control characters and invisible characters in untrusted text before it is printed. */
public final class TerminalEscaper {
    private static final Pattern ESCAPED = Pattern.compile("[\\p{C}\\p{Z}&&[^ ]]");

    private static final Pattern ESCAPED_IN_YAML = Pattern.compile("[\\p{C}\\p{Z}&&[^ \\t\\n]]");

    private TerminalEscaper() {}

    /** Returns the text as a single line that is safe to print to a terminal. */
    public static String escape(String text) {
        return ESCAPED.matcher(text).replaceAll(found -> Matcher.quoteReplacement(escapeCharacter(found.group())));
    }

    /** Returns the JSON as a single line that is safe to print to a terminal. Escaping does not change the parsed values. */
    public static String json(JsonNode json) {
        return ESCAPED.matcher(serialize(json))
                .replaceAll(found ->
                        found.group().chars().mapToObj("\\\\u%04x"::formatted).collect(Collectors.joining()));
    }

    /** Returns true if a string has characters that {@link #yaml} escapes. */
    public static boolean needsYamlEscapes(String string) {
        return ESCAPED_IN_YAML.matcher(string).find();
    }

    /** Returns YAML that is safe to review. Every string that {@linkplain #needsYamlEscapes needs escapes} must be in double quotes. */
    public static String yaml(String yaml) {
        return ESCAPED_IN_YAML
                .matcher(yaml)
                .replaceAll(found -> (found.group().length() == 1 ? "\\\\u%04X" : "\\\\U%08X")
                        .formatted(found.group().codePointAt(0)));
    }

    /** {@link JsonNode#toString} would create an object mapper, which loads 350 classes. The tree must contain no missing node or POJO. */
    private static String serialize(JsonNode json) {
        StringWriter text = new StringWriter();
        try (JsonParser tokens = json.traverse();
                JsonGenerator generator = new JsonFactory().createGenerator(text)) {
            tokens.nextToken();
            generator.copyCurrentStructure(tokens);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toString();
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
