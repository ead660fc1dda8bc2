package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.node.config.value.MessageEscaper;
import java.util.regex.Pattern;

/**
 * Parses durations in Go's format, such as {@code 1m30s}, {@code 1.5s} or {@code 0}. Unlike durations in the node configuration, they may
 * have fractions and units below a millisecond.
 */
public final class GoDurationParser {
    private static final int MAX_LENGTH = 64;
    private static final Pattern PART = Pattern.compile("(\\d++\\.?+\\d*+|\\.\\d++)(ns|[uµμ]s|ms|s|m|h)");
    private static final Pattern DURATION = Pattern.compile("0|(?:" + PART + ")+");

    private GoDurationParser() {}

    /** Returns a duration in milliseconds, rounded up so that only a zero duration gives 0. {@code field} names the field in errors. */
    public static long millis(String field, String text) {
        if (text.length() > MAX_LENGTH || !DURATION.matcher(text).matches()) {
            throw ConsulApiException.invalid("Invalid " + field + ": " + MessageEscaper.quote(text)
                    + " (expected: a duration such as 500ms, 10s or 1m30s)");
        }
        double nanos = PART.matcher(text)
                .results()
                .mapToDouble(part -> Double.parseDouble(part.group(1)) * nanos(part.group(2)))
                .sum();
        return (long) Math.ceil(Math.rint(nanos) / 1e6);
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
