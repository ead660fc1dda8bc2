package io.serviceregistry.internal;

import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * Parses durations in Go's format, such as {@code 1m30s}, {@code 1.5s} or {@code 0}, which Consul uses. Unlike those of {@link
 * DurationSyntax}, they may have fractions and units below a millisecond.
 */
public final class GoDurationSyntax {
    private static final int MAX_LENGTH = 64;
    private static final Pattern PART = Pattern.compile("(\\d++\\.?+\\d*+|\\.\\d++)(ns|[uµμ]s|ms|s|m|h)");
    private static final Pattern DURATION = Pattern.compile("0|(?:" + PART + ")+");

    private GoDurationSyntax() {}

    /** Returns the duration in milliseconds, or empty if the text is not one. Rounds up, so that only a zero duration gives 0. */
    public static OptionalLong parseMillis(String text) {
        if (text.length() > MAX_LENGTH || !DURATION.matcher(text).matches()) {
            return OptionalLong.empty();
        }
        double nanos = PART.matcher(text)
                .results()
                .mapToDouble(part -> Double.parseDouble(part.group(1)) * nanos(part.group(2)))
                .sum();
        return OptionalLong.of((long) Math.ceil(Math.rint(nanos) / 1e6));
    }

    private static double nanos(String unit) {
        return switch (unit) {
            case "h" -> 3_600e9;
            case "m" -> 60e9;
            case "s" -> 1e9;
            case "ms" -> 1e6;
            case "ns" -> 1;
            default -> 1e3;
        };
    }
}
