package io.serviceregistry.cli.output;

import io.serviceregistry.internal.DurationSyntax;
import java.time.Duration;
import java.util.Locale;

/** Parses and formats human-readable durations such as {@code 300s}, {@code 1h30m} and {@code 250ms}. */
public final class HumanDuration {

    private static final Duration TENTHS_BELOW = Duration.ofSeconds(10); // tenths matter for short leases

    private HumanDuration() {}

    /**
     * Parses a duration with the same syntax as the node configuration.
     *
     * @throws IllegalArgumentException if the text is not a valid duration
     */
    public static Duration parse(String text) {
        if (text.matches("[0-9]+")) {
            throw new IllegalArgumentException("'" + text + "' is a duration without its unit (expected: such as "
                    + text + "ms or " + text + "s)");
        }
        return DurationSyntax.parse(text)
                .orElseThrow(() -> new IllegalArgumentException(
                        "'" + text + "' is not a duration (expected: such as 500ms, 15s, 5m, 1h30m, 7d)"));
    }

    /** Formats a duration, truncated to at most two units: {@code 2d3h}, {@code 1h5m}, {@code 4m59s}, {@code 4.3s}, {@code 320ms}. */
    public static String format(Duration duration) {
        if (duration.isNegative()) {
            return '-' + format(duration.negated());
        }
        long seconds = duration.toSeconds();
        if (seconds == 0) {
            return duration.isZero() ? "0s" : duration.toMillis() + "ms";
        }
        if (seconds < 60) {
            long tenths = duration.toMillisPart() / 100;
            return tenths == 0 || duration.compareTo(TENTHS_BELOW) >= 0
                    ? seconds + "s"
                    : String.format(Locale.ROOT, "%d.%ds", seconds, tenths);
        }
        if (seconds < 3600) {
            return seconds / 60 + "m" + unlessZero(seconds % 60, "s");
        }
        if (seconds < 86_400) {
            return seconds / 3600 + "h" + unlessZero(seconds % 3600 / 60, "m");
        }
        return seconds / 86_400 + "d" + unlessZero(seconds % 86_400 / 3600, "h");
    }

    /** Formats a duration of whole milliseconds without rounding, in a form that {@link #parse} accepts. */
    public static String formatExactly(Duration duration) {
        return duration.toMillisPart() == 0 ? duration.toSeconds() + "s" : duration.toMillis() + "ms";
    }

    private static String unlessZero(long amount, String unit) {
        return amount == 0 ? "" : amount + unit;
    }
}
