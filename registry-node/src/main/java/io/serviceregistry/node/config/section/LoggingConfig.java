package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.SettingsSection;
import io.serviceregistry.node.config.value.TypedConfigReader;
import java.time.Duration;

/** The settings of the node's application log. */
public record LoggingConfig(Format format, Level level, Duration slowRequest) {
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

    public static LoggingConfig read(TypedConfigReader values) {
        SettingsSection section = values.section("log", "Logging", "");
        return new LoggingConfig(
                section.choice("log.format", Format.TEXT, "The format of the lines on standard output."),
                section.choice("log.level", Level.INFO, "The lowest level that is logged."),
                section.duration("log.slow-request-threshold", "1s", "0ms..1h", """
                        The duration from which a request is [logged as slow](../operations/incidents.md#find-slow-requests)."""));
    }
}
