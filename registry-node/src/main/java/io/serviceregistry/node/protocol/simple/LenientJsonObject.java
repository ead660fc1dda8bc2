package io.serviceregistry.node.protocol.simple;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.protocol.http.json.IntegerParser;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A JSON object in a request to the simple HTTP API, read leniently. Unknown fields are ignored, because clients send the fields of their
 * original registry. Strings and numbers are coerced, as shells and untyped languages mix them, and null counts as absent. A value that
 * cannot be coerced causes an {@link FieldValidationException}.
 *
 * @param path the path of this object with a trailing dot, or empty for the root
 */
record LenientJsonObject(ObjectNode json, String path) {
    /** Wraps the body of a request, which must be a JSON object. */
    static LenientJsonObject of(JsonNode body) {
        if (body instanceof ObjectNode object) {
            return new LenientJsonObject(object, "");
        }
        throw FieldValidationException.describing(
                "body", body.isMissingNode() ? "empty" : body.toString(), "a JSON object");
    }

    /** Returns true if the field is present and not null. */
    boolean has(String name) {
        return json.hasNonNull(name);
    }

    String text(String name) {
        if (!has(name)) {
            throw FieldValidationException.describing(path + name, "absent", "present");
        }
        return text(path + name, json.path(name));
    }

    long number(String name, long min, long max) {
        return findNumber(name, min, max)
                .orElseThrow(() -> FieldValidationException.describing(path + name, "absent", "present"));
    }

    /** Returns an integer field, or empty if it is absent. */
    OptionalLong findNumber(String name, long min, long max) {
        if (!has(name)) {
            return OptionalLong.empty();
        }
        JsonNode value = json.path(name);
        return OptionalLong.of(IntegerParser.parse(value.asText().strip())
                .filter(number -> number.compareTo(BigInteger.valueOf(min)) >= 0
                        && number.compareTo(BigInteger.valueOf(max)) <= 0)
                .orElseThrow(() -> FieldValidationException.describing(
                        path + name, value.toString(), "a whole number of " + min + ".." + max))
                .longValue());
    }

    /** Returns a field that is an array of strings, or empty if it is absent. */
    Optional<List<String>> findStrings(String name) {
        return findList(name).map(list -> {
            List<String> texts = new ArrayList<>(list.size());
            list.forEach((field, value) -> texts.add(text(field, value)));
            return texts;
        });
    }

    /** Returns a field that is an array of objects, or an empty list if it is absent. */
    List<LenientJsonObject> objects(String name) {
        List<LenientJsonObject> objects = new ArrayList<>();
        findList(name).ifPresent(list -> list.forEach((field, value) -> objects.add(object(field, value))));
        return objects;
    }

    /** Returns a field that is an object with string values, or an empty map if it is absent. */
    Map<String, String> stringMap(String name) {
        Map<String, String> texts = new LinkedHashMap<>();
        if (has(name)) {
            LenientJsonObject object = object(path + name, json.path(name));
            object.json().properties().stream()
                    .filter(each -> !each.getValue().isNull())
                    .forEach(each -> texts.put(each.getKey(), text(object.path() + each.getKey(), each.getValue())));
        }
        return texts;
    }

    /** Returns the paths of the elements that {@link #findStrings} or {@link #objects} return. They skip the indexes of null elements. */
    List<String> elementPaths(String name) {
        return List.copyOf(findList(name).orElse(Map.of()).keySet());
    }

    /** Returns the non-null elements of an array field, keyed by their paths such as {@code tags[0]}. */
    private Optional<Map<String, JsonNode>> findList(String name) {
        if (!has(name)) {
            return Optional.empty();
        }
        JsonNode value = json.path(name);
        if (!value.isArray()) {
            throw FieldValidationException.describing(path + name, value.toString(), "a list");
        }
        Map<String, JsonNode> list = new LinkedHashMap<>();
        for (int i = 0; i < value.size(); i++) {
            if (!value.get(i).isNull()) {
                list.put(path + name + '[' + i + ']', value.get(i));
            }
        }
        return Optional.of(list);
    }

    private static LenientJsonObject object(String field, JsonNode value) {
        if (value instanceof ObjectNode object) {
            return new LenientJsonObject(object, field + '.');
        }
        throw FieldValidationException.describing(field, value.toString(), "an object");
    }

    /** Returns a scalar as a string. Numbers and booleans are converted to their text. */
    private static String text(String field, JsonNode value) {
        if (!value.isValueNode()) {
            throw FieldValidationException.describing(field, value.toString(), "a text");
        }
        return value.asText();
    }
}
