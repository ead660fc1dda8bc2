package io.serviceregistry.node.config.value;

import io.serviceregistry.internal.DurationSyntax;
import java.time.Duration;
import java.util.regex.Pattern;

/** Parses and formats the durations in a node's configuration, such as {@code 1h30m}. */
public final class DurationFormat {
    static final String SYNTAX = "a duration such as 500ms, 5s, 10m or 1h30m";
    private static final Pattern WITHOUT_UNIT = Pattern.compile("[0-9]+");

    private DurationFormat() {}

    public static Duration parse(String key, String text) {
        if (WITHOUT_UNIT.matcher(text).matches()) {
            throw new ConfigException(key, text, "a duration with its unit, such as " + text + "ms or " + text + "s");
        }
        return DurationSyntax.parse(text).orElseThrow(() -> new ConfigException(key, text, SYNTAX));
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
