package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.ConfigException;

/** The format and level of the node's application log. */
public record LoggingConfig(Format format, Level level) {
    /** The log format: human-readable text, or JSON. */
    public enum Format {
        TEXT,
        JSON
    }

    /** The minimum severity of logged messages. */
    public enum Level {
        TRACE,
        DEBUG,
        INFO,
        WARN,
        ERROR
    }

    public static Format format(String key, String text) {
        for (Format format : Format.values()) {
            if (format.name().equalsIgnoreCase(text)) {
                return format;
            }
        }
        throw new ConfigException(key, text, "text or json");
    }

    public static Level level(String key, String text) {
        for (Level level : Level.values()) {
            if (level.name().equalsIgnoreCase(text)) {
                return level;
            }
        }
        throw new ConfigException(key, text, "trace, debug, info, warn or error");
    }
}
