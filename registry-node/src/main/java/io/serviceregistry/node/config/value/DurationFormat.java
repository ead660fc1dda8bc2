package io.serviceregistry.node.config.value;

import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses and formats durations such as {@code 1h30m}: integers with units, largest unit first. {@code registryctl} accepts the same syntax,
 * and both are tested against the same table.
 */
public final class DurationFormat {
    static final String SYNTAX = "a duration such as 500ms, 5s, 10m or 1h30m";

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

    private DurationFormat() {}

    public static Duration parse(String key, String text) {
        if (text.matches("[0-9]+")) {
            throw new ConfigException(key, text, "a duration with its unit, such as " + text + "ms or " + text + "s");
        }
        Matcher form = PATTERN.matcher(text);
        if (text.isBlank() || !form.matches()) {
            throw new ConfigException(key, text, SYNTAX);
        }
        Duration sum = Duration.ZERO;
        for (int i = 0; i < UNITS.size(); i++) {
            String number = form.group(i + 1);
            sum = number == null ? sum : sum.plus(UNITS.get(i).multipliedBy(Long.parseLong(number)));
        }
        return sum;
    }

    public static String format(Duration duration) {
        long millis = duration.toMillis();
        if (millis % 1_000 != 0 || millis == 0) {
            return millis + "ms";
        }
        long seconds = millis / 1_000;
        if (seconds % 60 != 0) {
            return seconds + "s";
        }
        return seconds % 3_600 == 0 ? seconds / 3_600 + "h" : seconds / 60 + "m";
    }
}
