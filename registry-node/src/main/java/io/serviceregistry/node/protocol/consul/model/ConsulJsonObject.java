package io.serviceregistry.node.protocol.consul.model;

import static io.serviceregistry.internal.consul.ConsulObject.normalize;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.serviceregistry.internal.consul.ConsulObject;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.protocol.http.json.IntegerParser;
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
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Reads a JSON object as Consul clients write it: field names ignore case and underscores, and {@code null} means absent. A value of the
 * wrong type causes a {@link ConsulApiException}. Not thread-safe.
 */
public final class ConsulJsonObject implements ConsulObject {
    private final Map<String, Map.Entry<String, JsonNode>> fields = new LinkedHashMap<>();
    private final Set<String> read = new HashSet<>();

    public ConsulJsonObject(String name, JsonNode json) {
        expect(name, json, JsonNode::isObject, "an object").properties().stream()
                .filter(field -> !field.getValue().isNull())
                .forEach(field -> fields.put(normalize(field.getKey()), field));
    }

    /** Returns true if an object at any depth of a value has a field. */
    public static boolean hasAnywhere(JsonNode json, String name) {
        return json.properties().stream()
                        .anyMatch(field -> normalize(field.getKey()).equals(normalize(name)))
                || StreamSupport.stream(json.spliterator(), false).anyMatch(value -> hasAnywhere(value, name));
    }

    @Override
    public String text(String name) {
        return text(name, value(name));
    }

    /** Returns the {@code Output} field of a check. It may be malformed Unicode, because it is truncated before it is stored. */
    public String output() {
        return anyText("Output", value("Output"));
    }

    @Override
    public boolean flag(String name) {
        return expect(name, value(name), JsonNode::isBoolean, "true or false").asBoolean();
    }

    @Override
    public int number(String name, int defaultValue) {
        JsonNode value = value(name);
        return value.isMissingNode()
                ? defaultValue
                : IntegerParser.parse(value.toString())
                        .filter(number -> number.signum() >= 0 && number.bitLength() <= 16)
                        .orElseThrow(() -> typeError(name, value, "a number of 0..65535"))
                        .intValue();
    }

    @Override
    public long millis(String name) {
        JsonNode value = value(name);
        return GoDurationParser.millis(name, value.isIntegralNumber() ? value.asText() + "ns" : text(name, "0"));
    }

    @Override
    public ConsulJsonObject object(String name) {
        return new ConsulJsonObject(name, value(name));
    }

    /** Returns an object field as JSON text, or an empty string if it has only empty values. */
    String json(String name) {
        return has(name)
                ? wellFormed(
                        name,
                        expect(name, value(name), JsonNode::isObject, "an object")
                                .toString())
                : "";
    }

    @Override
    public List<String> texts(String name) {
        return list(name, value(name), ConsulJsonObject::text);
    }

    @Override
    public List<ConsulJsonObject> objects(String name) {
        return list(name, value(name), ConsulJsonObject::new).stream()
                .filter(each -> !each.isEmpty())
                .toList();
    }

    @Override
    public SortedMap<String, String> textMap(String name) {
        return map(name, ConsulJsonObject::text);
    }

    @Override
    public <V> SortedMap<String, V> objectMap(String name, Function<ConsulObject, V> reader) {
        return map(name, (field, value) -> reader.apply(new ConsulJsonObject(field, value)));
    }

    @Override
    public SortedMap<String, List<String>> textLists(String name) {
        return map(name, (field, values) -> list(field, values, ConsulJsonObject::text));
    }

    @Override
    public boolean isInFile() {
        return false;
    }

    @Override
    public ConsulApiException error(String message) {
        return ConsulApiException.invalid(message);
    }

    @Override
    public ConsulApiException invalid(String field, String value, String expected) {
        return ConsulApiException.invalid(field, value, expected);
    }

    /** Returns an object field as a map whose keys are kept exactly as the client wrote them. */
    public <T> SortedMap<String, T> map(String name, BiFunction<String, JsonNode, T> reader) {
        SortedMap<String, T> map = new TreeMap<>();
        expect(name, value(name), JsonNode::isObject, "an object")
                .properties()
                .forEach(field -> map.put(field.getKey(), reader.apply(name, field.getValue())));
        return map;
    }

    @Override
    public boolean has(String name) {
        return isNonEmpty(value(name));
    }

    @Override
    public boolean isPresent(String name) {
        return !value(name).isMissingNode();
    }

    public boolean isEmpty() {
        return fields.values().stream().noneMatch(field -> isNonEmpty(field.getValue()));
    }

    /** Throws if a non-empty field was neither read nor listed as an argument, because the client would assume that it takes effect. */
    public void requireAllRead(String... ignored) {
        Stream.of(ignored).map(ConsulObject::normalize).forEach(read::add);
        requireLocalScope();
        fields.forEach((name, field) -> {
            if (!read.contains(name) && isNonEmpty(field.getValue())) {
                throw unsupported(field.getKey());
            }
        });
    }

    /**
     * Throws if the object belongs to a peer, or to a partition other than {@code default}, which clients of Consul Enterprise send. Its
     * namespace has already selected the handler.
     */
    public void requireLocalScope() {
        read.add("namespace");
        for (String field : List.of("Partition", "PeerName")) {
            if (has(field)
                    && (field.equals("PeerName") || !value(field).asText().equals("default"))) {
                throw unsupported(field);
            }
        }
    }

    private static ConsulApiException unsupported(String field) {
        return ConsulApiException.invalid("The field " + MessageEscaper.quote(field)
                + " is not supported by this registry: remove it, or check its spelling");
    }

    public static String text(String name, JsonNode value) {
        return wellFormed(name, anyText(name, value));
    }

    private static String anyText(String name, JsonNode value) {
        return expect(name, value, JsonNode::isTextual, "a string").isTextual() ? value.textValue() : "";
    }

    /** Rejects text that cannot be stored as UTF-8. The error omits the text, which may be a secret header value. */
    private static String wellFormed(String name, String text) {
        try {
            return FieldValidator.wellFormed(name, text);
        } catch (FieldValidationException e) {
            throw ConsulApiException.invalid("Invalid " + name + ": malformed Unicode (expected: " + e.rule() + ')');
        }
    }

    public static <T> List<T> list(String name, JsonNode value, BiFunction<String, JsonNode, T> reader) {
        List<T> list = new ArrayList<>();
        expect(name, value, JsonNode::isArray, "an array").forEach(each -> list.add(reader.apply(name, each)));
        return list;
    }

    /** Returns the value of a field of any type, or a missing node if it is absent. */
    public JsonNode value(String name) {
        read.add(normalize(name));
        Map.Entry<String, JsonNode> field = fields.get(normalize(name));
        return field == null ? MissingNode.getInstance() : field.getValue();
    }

    private static boolean isNonEmpty(JsonNode value) {
        for (JsonNode part : value) {
            if (isNonEmpty(part)) {
                return true;
            }
        }
        return value.isTextual() ? !value.textValue().isEmpty() : value.booleanValue() || value.doubleValue() != 0;
    }

    private static JsonNode expect(String name, JsonNode value, Predicate<JsonNode> type, String expected) {
        if (!value.isMissingNode() && !value.isNull() && !type.test(value)) {
            throw typeError(name, value, expected);
        }
        return value;
    }

    private static ConsulApiException typeError(String name, JsonNode value, String expected) {
        // The error is logged, and a header may be a secret.
        String found = name.equals("Header") ? "another type" : describe(value);
        return ConsulApiException.invalid(
                "Request decode failed: " + name + ": " + found + " (expected: " + expected + ')');
    }

    /** Describes a value for an error message, so that a number can be told from a string of digits. */
    private static String describe(JsonNode value) {
        return "the " + value.getNodeType().name().toLowerCase(Locale.ROOT) + ' '
                + MessageEscaper.quote(value.isTextual() ? value.textValue() : value.toString());
    }
}
