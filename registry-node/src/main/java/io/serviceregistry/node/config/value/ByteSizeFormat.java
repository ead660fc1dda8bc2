package io.serviceregistry.node.config.value;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats byte sizes such as {@code 64MB}: a number with a unit. Units are powers of 1,024, and a fraction of a byte is dropped. */
public final class ByteSizeFormat {
    static final String SYNTAX = "a size such as 512KB, 64MB or 1GB";

    /** Also accepts MiB, Mi as in Kubernetes, and M as in JVM options. All of them mean the same as MB. */
    private static final Pattern PATTERN = Pattern.compile(
            "([0-9]{1,9}(?:\\.[0-9]{1,9})?)\\h*([KMG])i?B?|([0-9]{1,18})\\h*B", Pattern.CASE_INSENSITIVE);

    private static final Pattern WITHOUT_UNIT = Pattern.compile("[0-9]+");
    private static final String UNITS = "KMG";

    private ByteSizeFormat() {}

    public static long parse(String key, String text) {
        if (WITHOUT_UNIT.matcher(text).matches()) {
            throw new ConfigException(key, text, "a size with its unit, such as " + text + "B or " + text + "MB");
        }
        Matcher form = PATTERN.matcher(text);
        if (!form.matches()) {
            throw new ConfigException(key, text, SYNTAX);
        }
        String unit = form.group(2);
        return unit == null
                ? Long.parseLong(form.group(3))
                : new BigDecimal(form.group(1))
                        .multiply(BigDecimal.valueOf(1L << shift(unit.toUpperCase(Locale.ROOT))))
                        .longValue();
    }

    static String format(long bytes) {
        for (String unit : List.of("G", "M", "K")) {
            if (bytes != 0 && bytes % (1L << shift(unit)) == 0) {
                return (bytes >> shift(unit)) + unit + "B";
            }
        }
        return bytes + "B";
    }

    private static int shift(String unit) {
        return 10 * (UNITS.indexOf(unit) + 1);
    }
}
