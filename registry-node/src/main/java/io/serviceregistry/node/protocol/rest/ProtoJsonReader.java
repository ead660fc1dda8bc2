package io.serviceregistry.node.protocol.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.serviceregistry.node.api.error.FieldValidationException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Reads JSON into a protobuf message. It is stricter than Protobuf's JSON mapping: input that would be dropped silently is rejected, and
 * every error names the field.
 */
final class ProtoJsonReader {
    private ProtoJsonReader() {}

    static void read(JsonNode body, Message.Builder request) {
        fill(request, "", object("body", body));
    }

    private static JsonNode object(String path, JsonNode json) {
        if (!json.isObject()) {
            throw FieldValidationException.describing(path, describe(path, json), "an object");
        }
        return json;
    }

    private static void fill(Message.Builder message, String prefix, JsonNode object) {
        Set<FieldDescriptor> seen = new HashSet<>();
        boolean acceptsText = KeyTextField.appliesTo(message.getDescriptorForType());
        for (Map.Entry<String, JsonNode> entry : object.properties()) {
            if (acceptsText && entry.getKey().equals(KeyTextField.NAME)) {
                continue;
            }
            String path = prefix + entry.getKey();
            FieldDescriptor field = field(message.getDescriptorForType(), path, entry.getKey(), entry.getValue());
            if (!seen.add(field)) {
                throw FieldValidationException.describing(path, "under both of its names", "once");
            }
            if (!entry.getValue().isNull()) {
                OneofChecks.requireUnset(message, field, path);
                set(message, field, path, entry.getValue());
            }
        }
        if (acceptsText && object.has(KeyTextField.NAME)) {
            KeyTextField.read(message, prefix + KeyTextField.NAME, object.get(KeyTextField.NAME));
        }
    }

    private static FieldDescriptor field(Descriptor message, String path, String name, JsonNode value) {
        FieldDescriptor field = message.findFieldByName(name);
        if (field != null) {
            return field;
        }
        for (FieldDescriptor each : message.getFields()) {
            if (each.getJsonName().equals(name)) {
                return each;
            }
        }
        var names = new ArrayList<>(
                message.getFields().stream().map(FieldDescriptor::getName).toList());
        if (KeyTextField.appliesTo(message)) {
            names.add(KeyTextField.NAME);
        }
        throw FieldValidationException.describing(path, describe(path, value), "a known field: one of " + names);
    }

    private static void set(Message.Builder message, FieldDescriptor field, String path, JsonNode json) {
        if (field.isMapField()) {
            fillMap(message, field, path, object(path, json));
        } else if (field.isRepeated()) {
            if (!json.isArray()) {
                throw FieldValidationException.describing(path, describe(path, json), "an array");
            }
            for (int i = 0; i < json.size(); i++) {
                message.addRepeatedField(field, value(message, field, path + '[' + i + ']', json.get(i)));
            }
        } else {
            message.setField(field, value(message, field, path, json));
        }
    }

    private static Object value(Message.Builder parent, FieldDescriptor field, String path, JsonNode json) {
        if (field.getJavaType() == JavaType.MESSAGE) {
            Message.Builder inner = parent.newBuilderForField(field);
            fill(inner, path + '.', object(path, json));
            return inner.build();
        }
        boolean validType = switch (field.getJavaType()) {
            case STRING, BYTE_STRING -> json.isTextual();
            case BOOLEAN -> json.isBoolean() || json.isTextual(); // as in protobuf-java's JsonFormat
            default ->
                json.isNumber() || json.isTextual(); // enums and numbers; 64-bit numbers are strings in responses
        };
        if (!validType) {
            throw FieldValidationException.describing(path, describe(path, json), rule(field));
        }
        return FieldValueParser.parse(field, path, json.asText());
    }

    /** Returns the text of an invalid value, unless it may contain the token of a remote cluster, even under a misspelled name. */
    private static String describe(String path, JsonNode json) {
        return path.startsWith("remote") || path.equals("token") || json.findValue("token") != null
                ? "a value that may be secret"
                : json.toString();
    }

    private static String rule(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case STRING -> "a string";
            case BYTE_STRING -> "a string in Base64, or plain text in the field text";
            case BOOLEAN -> "true or false";
            case ENUM -> "one of " + FieldValueParser.shortNames(field.getEnumType());
            case DOUBLE -> "a number";
            default -> "a whole number";
        };
    }

    private static void fillMap(Message.Builder message, FieldDescriptor field, String path, JsonNode object) {
        Descriptor entryType = field.getMessageType();
        for (Map.Entry<String, JsonNode> each : object.properties()) {
            String entryPath = path + '[' + each.getKey() + ']';
            Message.Builder entry = message.newBuilderForField(field);
            FieldDescriptor key = entryType.findFieldByNumber(1);
            FieldDescriptor value = entryType.findFieldByNumber(2);
            entry.setField(key, FieldValueParser.parse(key, entryPath, each.getKey()));
            entry.setField(value, value(entry, value, entryPath, each.getValue()));
            message.addRepeatedField(field, entry.build());
        }
    }
}
