package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.serviceregistry.cli.text.EnumNames;
import java.util.List;

/**
 * Formats a message of the public schema in the conventions of registryctl, which differ from Protobuf's JSON mapping: keys are the names
 * in the schema, 64-bit integers are numbers, enums are {@linkplain EnumNames#lowerCase words}, and an absent field is null.
 */
public final class MessageJson {

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private MessageJson() {}

    /** Returns all fields of a message, in the order of their declaration. */
    public static ObjectNode of(Message message) {
        ObjectNode json = JSON.objectNode();
        for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
            boolean absent = field.hasPresence() && !message.hasField(field);
            json.set(field.getName(), absent ? JSON.nullNode() : valueOf(field, message.getField(field)));
        }
        return json;
    }

    private static JsonNode valueOf(FieldDescriptor field, Object value) {
        if (value instanceof List<?> elements) {
            ArrayNode array = JSON.arrayNode();
            elements.forEach(element -> array.add(valueOf(field, element)));
            return field.isMapField() ? toObject(array) : array;
        }
        return switch (field.getJavaType()) {
            case BOOLEAN -> JSON.booleanNode((Boolean) value);
            case INT -> JSON.numberNode((Integer) value);
            case LONG -> JSON.numberNode((Long) value);
            case FLOAT, DOUBLE -> JSON.numberNode(((Number) value).doubleValue());
            case STRING -> JSON.textNode((String) value);
            case BYTE_STRING -> JSON.binaryNode(((ByteString) value).toByteArray());
            case ENUM -> JSON.textNode(EnumNames.lowerCase((EnumValueDescriptor) value));
            case MESSAGE -> of((Message) value);
        };
    }

    private static ObjectNode toObject(ArrayNode mapEntries) {
        ObjectNode json = JSON.objectNode();
        mapEntries.forEach(entry -> json.set(entry.path("key").asText(), entry.path("value")));
        return json;
    }
}
