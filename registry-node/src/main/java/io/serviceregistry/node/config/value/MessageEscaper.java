package io.serviceregistry.node.config.value;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Escapes line breaks and invisible characters in text for one-line error messages, and quotes values. */
public final class MessageEscaper {
    private static final int MAX_LENGTH = 100;

    /** Control characters and all spaces except U+0020. Text copied from word processors and web pages contains such look-alikes. */
    private static final String INVISIBLE = "\\p{C}\\p{Z}&&[^ ]";

    private static final Pattern ESCAPED_IN_TEXT = Pattern.compile('[' + INVISIBLE + ']');
    private static final Pattern ESCAPED_IN_VALUE = Pattern.compile("[\"\\\\" + INVISIBLE + ']');

    private MessageEscaper() {}

    /** Returns the value escaped and in quotes, truncated if it is long. */
    public static String quote(String value) {
        boolean whole = value.length() <= MAX_LENGTH;
        String shown = whole ? value : value.substring(0, MAX_LENGTH);
        return '"' + escaped(ESCAPED_IN_VALUE, shown) + (whole ? "\"" : "...\"");
    }

    /** Escapes a whole message, which may contain user-supplied keys and text from libraries. */
    public static String escapeMessage(String text) {
        return escaped(ESCAPED_IN_TEXT, text);
    }

    private static String escaped(Pattern pattern, String text) {
        return pattern.matcher(text).replaceAll(found -> Matcher.quoteReplacement(escape(found.group())));
    }

    private static String escape(String character) {
        return switch (character) {
            case "\n" -> "\\n";
            case "\r" -> "\\r";
            case "\t" -> "\\t";
            case "\"", "\\" -> '\\' + character;
            default -> "\\u%04x".formatted(character.codePointAt(0));
        };
    }
}
