package io.serviceregistry.internal;

import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and describes byte sizes such as {@code 64MB}. Units are powers of 1,024, and a fraction of a byte is dropped. */
public final class SizeSyntax {
    public static final String EXPECTED = "a size such as 512KB, 64MB or 1GB";

    /** Also accepts MiB, Mi as in Kubernetes, and M as in JVM options. All of them mean the same as MB. */
    private static final Pattern PATTERN = Pattern.compile(
            "([0-9]{1,9}(?:\\.[0-9]{1,9})?)\\h*([KMG])i?B?|([0-9]{1,18})\\h*B", Pattern.CASE_INSENSITIVE);

    private static final String UNITS = "KMG";

    private SizeSyntax() {}

    /** Returns the number of bytes, or empty if the text is not a number with a unit. */
    public static OptionalLong parse(String text) {
        Matcher form = PATTERN.matcher(text);
        if (!form.matches()) {
            return OptionalLong.empty();
        }
        String unit = form.group(2);
        return OptionalLong.of(
                unit == null
                        ? Long.parseLong(form.group(3))
                        : new BigDecimal(form.group(1))
                                .multiply(BigDecimal.valueOf(1L << shift(unit.toUpperCase(Locale.ROOT))))
                                .longValue());
    }

    /** Returns the exact size in the largest unit that divides it, such as {@code 1536MB}. */
    public static String format(long bytes) {
        for (String unit : List.of("G", "M", "K")) {
            if (bytes != 0 && bytes % (1L << shift(unit)) == 0) {
                return (bytes >> shift(unit)) + unit + "B";
            }
        }
        return bytes + "B";
    }

    /** Returns a rounded size for display, such as {@code 1.5 GiB}. */
    public static String describe(long bytes) {
        for (String unit : List.of("G", "M", "K")) {
            if (bytes >= 1L << shift(unit)) {
                return String.format(Locale.ROOT, "%.1f %siB", (double) bytes / (1L << shift(unit)), unit);
            }
        }
        return bytes + " B";
    }

    private static int shift(String unit) {
        return 10 * (UNITS.indexOf(unit) + 1);
    }
}
