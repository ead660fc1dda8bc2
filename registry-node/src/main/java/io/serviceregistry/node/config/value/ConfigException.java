package io.serviceregistry.node.config.value;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if the configuration is invalid. The message is one line that names the key, the value and the violated rule. It never contains
 * the credentials or the query of a URL, nor the content of a misplaced list or section.
 */
public final class ConfigException extends IllegalArgumentException {
    private final @Nullable String key;

    public ConfigException(String key, Object value, String rule) {
        this(key, key + ": " + describe(value) + " (expected: " + rule + ')');
    }

    public ConfigException(@Nullable String key, String message) {
        super(MessageEscaper.escapeMessage(message));
        this.key = key;
    }

    /** Returns the invalid key, or empty if the error does not concern a single key. */
    public Optional<String> key() {
        return Optional.ofNullable(key);
    }

    /** Masks the credentials and the query of URLs in user input, even if the URLs are malformed. */
    public static String redacted(String text) {
        int at = text.lastIndexOf('@');
        int scheme = text.indexOf("://");
        String masked = at < 0
                ? text
                : text.substring(0, scheme >= 0 && scheme < at ? scheme + 3 : 0) + "***" + text.substring(at);
        int query = masked.indexOf('?');
        return scheme < 0 || query < 0 ? masked : masked.substring(0, query) + "?***";
    }

    private static String describe(Object value) {
        if (value instanceof JsonNode node) {
            return node.isArray() ? "a list" : node.isObject() ? "a mapping" : "a single value";
        }
        return value instanceof String text ? MessageEscaper.quote(redacted(text)) : value.toString();
    }
}
