package io.serviceregistry.node.config.section;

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
}
