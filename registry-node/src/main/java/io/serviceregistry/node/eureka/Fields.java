package io.serviceregistry.node.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.http.WholeNumber;
import io.serviceregistry.node.service.InvalidFieldException;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads a JSON object of a Eureka request leniently: numbers may be strings, and null, blank and absent values are equivalent. */
record Fields(JsonNode json) {
    Fields object(String name) {
        JsonNode value = json.path(name);
        if (!value.isObject() && (value.isArray() || !text(name).isEmpty())) {
            throw new InvalidFieldException(name, value.toString(), "an object");
        }
        return new Fields(value);
    }

    String text(String name) {
        return verbatim(name).strip();
    }

    String text(String name, String otherwise) {
        return text(name).isEmpty() ? otherwise : text(name);
    }

    String required(String name) {
        if (text(name).isEmpty()) {
            throw InvalidFieldException.noting(name, "absent", "a non-blank string");
        }
        return text(name);
    }

    int number(String name, int otherwise) {
        return (int) whole(name, text(name, Integer.toString(otherwise)), Integer.SIZE);
    }

    /** Returns a timestamp field in milliseconds, or 0 if it is absent. */
    long millis(String name) {
        return millis(name, text(name));
    }

    static long millis(String name, String text) {
        return text.isEmpty() ? 0 : whole(name, text, Long.SIZE);
    }

    boolean flag(String name, boolean otherwise) {
        String text = text(name, Boolean.toString(otherwise));
        if (!text.equalsIgnoreCase("true") && !text.equalsIgnoreCase("false")) {
            throw new InvalidFieldException(name, text, "true or false");
        }
        return Boolean.parseBoolean(text);
    }

    /** Returns all fields as strings, without trimming them. */
    SortedMap<String, String> texts() {
        SortedMap<String, String> texts = new TreeMap<>();
        json.fieldNames().forEachRemaining(name -> texts.put(name, verbatim(name)));
        return texts;
    }

    private String verbatim(String name) {
        JsonNode value = json.path(name);
        if (value.isContainerNode()) {
            throw new InvalidFieldException(name, value.toString(), "a single value");
        }
        return value.isNull() ? "" : value.asText();
    }

    private static long whole(String name, String text, int bits) {
        return WholeNumber.read(text)
                .filter(number -> number.bitLength() < bits)
                .orElseThrow(() -> new InvalidFieldException(name, text, "a whole number of " + bits + " bits"))
                .longValue();
    }
}
