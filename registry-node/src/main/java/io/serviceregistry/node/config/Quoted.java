package io.serviceregistry.node.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Escapes line breaks and invisible characters in text for one-line error messages, and quotes values. */
public final class Quoted {
    private static final int MAX_SHOWN = 100;

    /** Control characters and all spaces except U+0020. Text copied from word processors and web pages contains such look-alikes. */
    private static final String UNSEEN = "\\p{C}\\p{Z}&&[^ ]";

    private static final Pattern OF_TEXT = Pattern.compile('[' + UNSEEN + ']');
    private static final Pattern OF_VALUE = Pattern.compile("[\"\\\\" + UNSEEN + ']');

    private Quoted() {}

    /** Returns the value escaped and in quotes, truncated if it is long. */
    public static String of(String value) {
        boolean whole = value.length() <= MAX_SHOWN;
        String shown = whole ? value : value.substring(0, MAX_SHOWN);
        return '"' + escaped(OF_VALUE, shown) + (whole ? "\"" : "...\"");
    }

    /** Escapes a whole message, which may contain user-supplied keys and text from libraries. */
    public static String message(String text) {
        return escaped(OF_TEXT, text);
    }

    private static String escaped(Pattern what, String text) {
        return what.matcher(text).replaceAll(found -> Matcher.quoteReplacement(escape(found.group())));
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
