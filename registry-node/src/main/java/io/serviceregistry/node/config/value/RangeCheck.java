package io.serviceregistry.node.config.value;

import java.time.Duration;

/** Checks that a configuration value is within an inclusive range. */
public final class RangeCheck {
    private RangeCheck() {}

    public static void check(String key, long value, long min, long max) {
        if (value < min || value > max) {
            throw new ConfigException(key, value, min + ".." + max);
        }
    }

    public static void check(String key, Duration value, String min, String max) {
        if (value.compareTo(DurationFormat.parse(key, min)) < 0
                || value.compareTo(DurationFormat.parse(key, max)) > 0) {
            throw new ConfigException(key, DurationFormat.format(value), min + ".." + max);
        }
    }

    public static void checkSize(String key, long bytes, String min, String max) {
        if (bytes < ByteSizeFormat.parse(key, min) || bytes > ByteSizeFormat.parse(key, max)) {
            throw new ConfigException(key, ByteSizeFormat.format(bytes), min + ".." + max);
        }
    }
}
