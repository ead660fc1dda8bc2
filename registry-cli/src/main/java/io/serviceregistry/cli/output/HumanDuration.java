package io.serviceregistry.cli.output;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses and formats human-readable durations such as {@code 300s}, {@code 1h30m} and {@code 250ms}. */
public final class HumanDuration {
    private static final Pattern FORM = Pattern.compile(
            "(?:(\\d{1,10}) ?d)? ?(?:(\\d{1,10}) ?h)? ?(?:(\\d{1,10}) ?m(?:in)?)? ?"
                    + "(?:(\\d{1,10}) ?s(?:ec)?)? ?(?:(\\d{1,10}) ?ms)?",
            Pattern.CASE_INSENSITIVE);
    private static final List<Duration> UNITS = List.of(
            Duration.ofDays(1),
            Duration.ofHours(1),
            Duration.ofMinutes(1),
            Duration.ofSeconds(1),
            Duration.ofMillis(1));
    private static final Duration TENTHS_BELOW = Duration.ofSeconds(10); // tenths matter for short leases

    private HumanDuration() {}

    /**
     * Parses a duration with the same syntax as the node configuration. Both parsers are tested against the same table.
     *
     * @throws IllegalArgumentException if the text is not a valid duration
     */
    public static Duration parse(String text) {
        if (text.matches("[0-9]+")) {
            throw new IllegalArgumentException("'" + text + "' is a duration without its unit (expected: such as "
                    + text + "ms or " + text + "s)");
        }
        Matcher form = FORM.matcher(text);
        if (text.isBlank() || !form.matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a duration (expected: such as 500ms, 15s, 5m, 1h30m, 7d)");
        }
        Duration sum = Duration.ZERO;
        for (int i = 0; i < UNITS.size(); i++) {
            String number = form.group(i + 1);
            sum = number == null ? sum : sum.plus(UNITS.get(i).multipliedBy(Long.parseLong(number)));
        }
        return sum;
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

    private static String unlessZero(long amount, String unit) {
        return amount == 0 ? "" : amount + unit;
    }
}
