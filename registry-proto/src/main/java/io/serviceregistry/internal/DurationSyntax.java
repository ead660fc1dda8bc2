package io.serviceregistry.internal;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses durations such as {@code 1h30m}: integers with units, largest unit first. */
public final class DurationSyntax {
    private static final Pattern PATTERN = Pattern.compile(
            "(?:(\\d{1,10}) ?d)? ?(?:(\\d{1,10}) ?h)? ?(?:(\\d{1,10}) ?m(?:in)?)? ?"
                    + "(?:(\\d{1,10}) ?s(?:ec)?)? ?(?:(\\d{1,10}) ?ms)?",
            Pattern.CASE_INSENSITIVE);
    private static final List<Duration> UNITS = List.of(
            Duration.ofDays(1),
            Duration.ofHours(1),
            Duration.ofMinutes(1),
            Duration.ofSeconds(1),
            Duration.ofMillis(1));

    private DurationSyntax() {}

    /** Returns the duration, or empty if the text is not one. */
    public static Optional<Duration> parse(String text) {
        Matcher form = PATTERN.matcher(text);
        if (text.isBlank() || !form.matches()) {
            return Optional.empty();
        }
        Duration sum = Duration.ZERO;
        for (int i = 0; i < UNITS.size(); i++) {
            String number = form.group(i + 1);
            sum = number == null ? sum : sum.plus(UNITS.get(i).multipliedBy(Long.parseLong(number)));
        }
        return Optional.of(sum);
    }
}
