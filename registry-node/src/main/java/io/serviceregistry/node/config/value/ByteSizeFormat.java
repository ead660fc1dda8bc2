package io.serviceregistry.node.config.value;

import io.serviceregistry.internal.SizeSyntax;
import java.util.regex.Pattern;

/** Parses and formats the byte sizes of settings; see {@link SizeSyntax}. */
public final class ByteSizeFormat {
    static final String SYNTAX = SizeSyntax.EXPECTED;

    private static final Pattern WITHOUT_UNIT = Pattern.compile("[0-9]+");

    private ByteSizeFormat() {}

    public static long parse(String key, String text) {
        if (WITHOUT_UNIT.matcher(text).matches()) {
            throw new ConfigException(key, text, "a size with its unit, such as " + text + "B or " + text + "MB");
        }
        return SizeSyntax.parse(text).orElseThrow(() -> new ConfigException(key, text, SYNTAX));
    }

    static String format(long bytes) {
        return SizeSyntax.format(bytes);
    }
}
