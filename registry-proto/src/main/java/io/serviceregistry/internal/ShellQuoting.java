package io.serviceregistry.internal;

import java.util.regex.Pattern;

/** Quotes text as a single word for a POSIX shell. */
public final class ShellQuoting {
    private static final Pattern PLAIN = Pattern.compile("[\\p{L}\\p{N}_@%+:,./-]+");

    private ShellQuoting() {}

    public static String quoteIfNeeded(Object text) {
        return PLAIN.matcher(text.toString()).matches() ? text.toString() : quote(text);
    }

    public static String quote(Object text) {
        return '\'' + text.toString().replace("'", "'\\''") + '\'';
    }
}
