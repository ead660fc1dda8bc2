package io.serviceregistry.node.config.value;

import java.util.List;

/**
 * The declaration of one configuration key.
 *
 * @param defaultValue as it is written in a file; empty if the key is required, or unset by default
 * @param range the inclusive bounds, such as {@code 1..10_000} or {@code 0s, or 3s..1h}; empty for a type without an order
 * @param description Markdown, with links relative to {@code docs/reference}
 */
public record Setting(
        String key,
        Type type,
        boolean required,
        String defaultValue,
        String range,
        List<String> choices,
        String description) {
    public enum Type {
        TEXT,
        LIST,
        FLAG,
        CHOICE,
        NUMBER,
        PORT,
        DURATION,
        SIZE,
        MEMBERS,
        ISSUERS
    }

    /** Returns the name of the key's section, which is empty for a key at the top level of the file. */
    public String section() {
        return key.substring(0, Math.max(0, key.indexOf('.')));
    }

    /** Returns the key without its section. */
    public String name() {
        return key.substring(key.indexOf('.') + 1);
    }

    public String min() {
        return range.substring(range.lastIndexOf(' ') + 1, range.indexOf("..")).replace("_", "");
    }

    public String max() {
        return range.substring(range.indexOf("..") + 2).replace("_", "");
    }

    /** Describes the range or the choices, or returns an empty string if there are none. */
    public String allowedValues() {
        if (!range.isEmpty()) {
            return range.replace("_", "").replace("..", " to ");
        }
        return type == Type.FLAG ? "true or false" : String.join(", ", choices).replaceFirst(", (?=[^,]*$)", " or ");
    }

    ConfigException outOfRange(Object value) {
        return new ConfigException(key, value, min() + ".." + max());
    }
}
