package io.serviceregistry.node.protocol.eureka.model;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.protocol.http.json.IntegerParser;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;

/**
 * Reads a JSON object of a Eureka request leniently: numbers may be strings, and null, blank and absent values are equivalent.
 *
 * @param path the path of this object in error messages, with a trailing dot; empty for the root
 */
public record EurekaJsonObject(JsonNode json, String path) {
    public EurekaJsonObject(JsonNode json) {
        this(json, "");
    }

    EurekaJsonObject object(String name) {
        JsonNode value = json.path(name);
        if (!value.isObject() && (value.isArray() || !text(name).isEmpty())) {
            throw new FieldValidationException(path + name, value.toString(), "an object");
        }
        return new EurekaJsonObject(value, path + name + '.');
    }

    public String text(String name) {
        return verbatim(name, json.path(name)).strip();
    }

    public String text(String name, String defaultValue) {
        return text(name).isEmpty() ? defaultValue : text(name);
    }

    public String required(String name) {
        if (text(name).isEmpty()) {
            throw FieldValidationException.describing(path + name, "absent", "a non-blank string");
        }
        return text(name);
    }

    int number(String name, int defaultValue) {
        return (int) parseInteger(path + name, text(name, Integer.toString(defaultValue)), Integer.SIZE);
    }

    /** Returns a timestamp field in milliseconds, or 0 if it is absent. */
    public long millis(String name) {
        return millis(path + name, text(name));
    }

    public static long millis(String name, String text) {
        return text.isEmpty() ? 0 : parseInteger(name, text, Long.SIZE);
    }

    boolean flag(String name, boolean defaultValue) {
        String text = text(name, Boolean.toString(defaultValue));
        if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
            throw new FieldValidationException(path + name, text, "true or false");
        }
        return Boolean.parseBoolean(text);
    }

    /** Returns all fields as strings, without trimming them. A list is joined with commas, the form in which Spring reads one. */
    SortedMap<String, String> texts() {
        SortedMap<String, String> texts = new TreeMap<>();
        json.fieldNames().forEachRemaining(name -> texts.put(name, joined(name)));
        return texts;
    }

    private String joined(String name) {
        JsonNode value = json.path(name);
        if (!value.isArray()) {
            return verbatim(name, value);
        }
        StringJoiner elements = new StringJoiner(",");
        value.forEach(element -> elements.add(verbatim(name, element)));
        return elements.toString();
    }

    private String verbatim(String name, JsonNode value) {
        if (value.isContainerNode()) {
            throw new FieldValidationException(path + name, value.toString(), "a single value");
        }
        return value.isNull() ? "" : FieldValidator.wellFormed(path + name, value.asText());
    }

    private static long parseInteger(String name, String text, int bits) {
        return IntegerParser.parse(text)
                .filter(number -> number.bitLength() < bits)
                .orElseThrow(() -> new FieldValidationException(name, text, "a whole number of " + bits + " bits"))
                .longValue();
    }
}
