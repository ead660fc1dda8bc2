package io.serviceregistry.node.http.small;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.http.WholeNumber;
import io.serviceregistry.node.service.InvalidFieldException;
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
 * cannot be coerced causes an {@link InvalidFieldException}.
 *
 * @param path the path of this object with a trailing dot, or empty for the root
 */
record JsonBody(ObjectNode json, String path) {
    /** Wraps the body of a request, which must be a JSON object. */
    static JsonBody of(JsonNode body) {
        if (body instanceof ObjectNode object) {
            return new JsonBody(object, "");
        }
        throw InvalidFieldException.noting("body", body.isMissingNode() ? "empty" : body.toString(), "a JSON object");
    }

    /** Returns true if the field is present and not null. */
    boolean has(String name) {
        return json.hasNonNull(name);
    }

    /** Returns a required string field. */
    String text(String name) {
        if (!has(name)) {
            throw InvalidFieldException.noting(path + name, "absent", "present");
        }
        return text(path + name, json.path(name));
    }

    /** Returns a required integer field. */
    long number(String name, long least, long greatest) {
        return findNumber(name, least, greatest)
                .orElseThrow(() -> InvalidFieldException.noting(path + name, "absent", "present"));
    }

    /** Returns an integer field, or empty if it is absent. */
    OptionalLong findNumber(String name, long least, long greatest) {
        if (!has(name)) {
            return OptionalLong.empty();
        }
        JsonNode value = json.path(name);
        return OptionalLong.of(WholeNumber.read(value.asText().strip())
                .filter(number -> number.compareTo(BigInteger.valueOf(least)) >= 0
                        && number.compareTo(BigInteger.valueOf(greatest)) <= 0)
                .orElseThrow(() -> InvalidFieldException.noting(
                        path + name, value.toString(), "a whole number of " + least + ".." + greatest))
                .longValue());
    }

    /** Returns a field that is an array of strings, or empty if it is absent. */
    Optional<List<String>> findTexts(String name) {
        return findList(name).map(list -> {
            List<String> texts = new ArrayList<>(list.size());
            list.forEach((field, value) -> texts.add(text(field, value)));
            return texts;
        });
    }

    /** Returns a field that is an array of objects, or an empty list if it is absent. */
    List<JsonBody> objects(String name) {
        List<JsonBody> objects = new ArrayList<>();
        findList(name).ifPresent(list -> list.forEach((field, value) -> objects.add(object(field, value))));
        return objects;
    }

    /** Returns a field that is an object with string values, or an empty map if it is absent. */
    Map<String, String> textsByName(String name) {
        Map<String, String> texts = new LinkedHashMap<>();
        if (has(name)) {
            JsonBody object = object(path + name, json.path(name));
            object.json().properties().stream()
                    .filter(each -> !each.getValue().isNull())
                    .forEach(each -> texts.put(each.getKey(), text(object.path() + each.getKey(), each.getValue())));
        }
        return texts;
    }

    /** Returns the non-null elements of an array field, keyed by their paths such as {@code tags[0]}. */
    private Optional<Map<String, JsonNode>> findList(String name) {
        if (!has(name)) {
            return Optional.empty();
        }
        JsonNode value = json.path(name);
        if (!value.isArray()) {
            throw InvalidFieldException.noting(path + name, value.toString(), "a list");
        }
        Map<String, JsonNode> list = new LinkedHashMap<>();
        for (int i = 0; i < value.size(); i++) {
            if (!value.get(i).isNull()) {
                list.put(path + name + '[' + i + ']', value.get(i));
            }
        }
        return Optional.of(list);
    }

    private static JsonBody object(String field, JsonNode value) {
        if (value instanceof ObjectNode object) {
            return new JsonBody(object, field + '.');
        }
        throw InvalidFieldException.noting(field, value.toString(), "an object");
    }

    /** Returns a scalar as a string. Numbers and booleans are converted to their text. */
    private static String text(String field, JsonNode value) {
        if (!value.isValueNode()) {
            throw InvalidFieldException.noting(field, value.toString(), "a text");
        }
        return value.asText();
    }
}
