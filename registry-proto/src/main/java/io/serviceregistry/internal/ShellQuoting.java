package io.serviceregistry.internal;

import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Quotes text as a single word for a POSIX shell. */
public final class ShellQuoting {
    private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}_@%+:,./-]+");
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{C}\\p{Z}&&[^ ]]");

    private ShellQuoting() {}

    public static String quoteIfNeeded(Object text) {
        return PLAIN.matcher(text.toString()).matches() ? text.toString() : quote(text);
    }

    /**
     * Quotes a word of a command that a user copies from the screen. Line breaks and invisible characters would not survive that, so a word
     * that has any is written as {@code $'...'} with octal escapes, which bash and zsh accept.
     */
    public static String quoteForDisplay(String text) {
        if (!INVISIBLE.matcher(text).find()) {
            return quoteIfNeeded(text);
        }
        StringBuilder word = new StringBuilder("$'");
        for (byte each : text.getBytes(StandardCharsets.UTF_8)) {
            boolean literal = each >= ' ' && each <= '~' && "'\\!".indexOf(each) < 0;
            word.append(literal ? Character.toString(each) : "\\%03o".formatted(each & 0xFF));
        }
        return word.append('\'').toString();
    }

    public static String quote(Object text) {
        return '\'' + text.toString().replace("'", "'\\''") + '\'';
    }
}
