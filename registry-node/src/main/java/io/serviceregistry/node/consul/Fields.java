package io.serviceregistry.node.consul;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.http.WholeNumber;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A JSON object as Consul's clients write it: names in any letter case, with or without underscores, and {@code null} for absent. A value
 * of a wrong type is a {@link Refusal}. Used by one thread at a time.
 */
final class Fields {
    private final Map<String, Map.Entry<String, JsonNode>> fields = new LinkedHashMap<>();
    private final Set<String> read = new HashSet<>();

    Fields(String name, JsonNode json) {
        expect(name, json, JsonNode::isObject, "an object").properties().stream()
                .filter(field -> !field.getValue().isNull())
                .forEach(field -> fields.put(plain(field.getKey()), field));
    }

    /** Empty when it is absent. */
    String text(String name) {
        return text(name, value(name));
    }

    String text(String name, String whenEmpty) {
        String text = text(name);
        return text.isEmpty() ? whenEmpty : text;
    }

    boolean flag(String name) {
        return expect(name, value(name), JsonNode::isBoolean, "true or false").asBoolean();
    }

    /** Ports, weights and counts all fit into 16 bits. */
    int number(String name, int absent) {
        JsonNode value = value(name);
        return value.isMissingNode()
                ? absent
                : WholeNumber.read(value.toString())
                        .filter(number -> number.signum() >= 0 && number.bitLength() <= 16)
                        .orElseThrow(() -> wrong(name, value, "a number of 0..65535"))
                        .intValue();
    }

    /** 0 when it is absent. A bare number counts nanoseconds, as in Go. */
    long millis(String name) {
        JsonNode value = value(name);
        return GoDuration.millis(name, value.isIntegralNumber() ? value.asText() + "ns" : text(name, "0"));
    }

    Fields object(String name) {
        return new Fields(name, value(name));
    }

    List<String> texts(String name) {
        return list(name, value(name), Fields::text);
    }

    /** Without those that say nothing. */
    List<Fields> objects(String name) {
        return list(name, value(name), Fields::new).stream()
                .filter(each -> !each.isEmpty())
                .toList();
    }

    /** An object whose names are the caller's own. */
    <T> SortedMap<String, T> map(String name, BiFunction<String, JsonNode, T> reader) {
        SortedMap<String, T> map = new TreeMap<>();
        expect(name, value(name), JsonNode::isObject, "an object")
                .properties()
                .forEach(field -> map.put(field.getKey(), reader.apply(name, field.getValue())));
        return map;
    }

    /** Clients send every field that they know, most of them empty. */
    boolean has(String name) {
        return says(value(name));
    }

    /** True also when the field is empty. */
    boolean names(String name) {
        return !value(name).isMissingNode();
    }

    boolean isEmpty() {
        return fields.values().stream().noneMatch(field -> says(field.getValue()));
    }

    /** Refuses a field that says something and was not read: its sender would rely on it. */
    void requireAllRead(String... harmless) {
        Stream.of(harmless).map(Fields::plain).forEach(read::add);
        // Clients that were written for Consul Enterprise name the default of each.
        Stream.of("namespace", "partition")
                .filter(name -> fields.containsKey(name)
                        && fields.get(name).getValue().asText().equals("default"))
                .forEach(read::add);
        fields.forEach((name, field) -> {
            if (!read.contains(name) && says(field.getValue())) {
                throw Refusal.invalid("The field " + Quoted.of(field.getKey()) + " is not served by this registry");
            }
        });
    }

    static String text(String name, JsonNode value) {
        return expect(name, value, JsonNode::isTextual, "a string").isTextual() ? value.textValue() : "";
    }

    static <T> List<T> list(String name, JsonNode value, BiFunction<String, JsonNode, T> reader) {
        List<T> list = new ArrayList<>();
        expect(name, value, JsonNode::isArray, "an array").forEach(each -> list.add(reader.apply(name, each)));
        return list;
    }

    private JsonNode value(String name) {
        read.add(plain(name));
        Map.Entry<String, JsonNode> field = fields.get(plain(name));
        return field == null ? MissingNode.getInstance() : field.getValue();
    }

    private static boolean says(JsonNode value) {
        for (JsonNode part : value) {
            if (says(part)) {
                return true;
            }
        }
        return value.isTextual() ? !value.textValue().isEmpty() : value.booleanValue() || value.doubleValue() != 0;
    }

    private static JsonNode expect(String name, JsonNode value, Predicate<JsonNode> type, String expected) {
        if (!value.isMissingNode() && !value.isNull() && !type.test(value)) {
            throw wrong(name, value, expected);
        }
        return value;
    }

    private static Refusal wrong(String name, JsonNode value, String expected) {
        return Refusal.invalid("Request decode failed: " + name + ": " + Quoted.of(value.toString()) + " (expected: "
                + expected + ')');
    }

    private static String plain(String name) {
        return name.replace("_", "").toLowerCase(Locale.ROOT);
    }
}
