package io.serviceregistry.node.protocol.rest;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.GenericDescriptor;

/** Converts protobuf messages and enums to JSON schemas for OpenAPI. Only referenced types are included. */
final class OpenApiSchemas {
    private static final long MAX_UINT32 = 0xFFFF_FFFFL;

    private final ObjectNode all = JsonNodeFactory.instance.objectNode();
    private final ProtoComments comments;

    OpenApiSchemas(ProtoComments comments) {
        this.comments = comments;
    }

    /** Returns the schemas of all types referenced so far, by name. */
    ObjectNode all() {
        return all;
    }

    /** Returns a {@code $ref} to the schema of a message, and adds that schema if it is new. */
    ObjectNode reference(Descriptor message) {
        String name = name(message);
        if (!all.has(name)) {
            ObjectNode schema = all.putObject(name).put("type", "object");
            describe(schema, message.getFullName());
            ObjectNode properties = schema.putObject("properties");
            message.getFields().forEach(field -> properties.set(field.getName(), property(field)));
            if (KeyTextField.appliesTo(message)) {
                properties.set(KeyTextField.NAME, type("string").put("description", KeyTextField.DESCRIPTION));
            }
        }
        return reference(name);
    }

    private ObjectNode property(FieldDescriptor field) {
        ObjectNode schema;
        if (field.isMapField()) {
            FieldDescriptor entryValue = field.getMessageType().findFieldByNumber(2);
            schema = type("object").set("additionalProperties", value(entryValue));
        } else {
            schema = field.isRepeated() ? type("array").set("items", value(field)) : value(field);
        }
        describe(schema, field.getFullName());
        return schema;
    }

    private ObjectNode value(FieldDescriptor field) {
        return field.getJavaType() == JavaType.MESSAGE
                ? reference(field.getMessageType())
                : field.getJavaType() == JavaType.ENUM ? reference(field.getEnumType()) : scalar(field);
    }

    private ObjectNode reference(EnumDescriptor type) {
        String name = name(type);
        if (!all.has(name)) {
            ObjectNode schema = all.putObject(name).put("type", "string");
            StringBuilder values = new StringBuilder(comments.of(type.getFullName()));
            type.getValues().forEach(value -> {
                schema.withArray("enum").add(value.getName());
                String comment = comments.of(type.getFullName() + '.' + value.getName());
                values.append("\n- `").append(value.getName()).append("`: ").append(comment);
            });
            schema.put("description", values.toString());
        }
        return reference(name);
    }

    /** Returns the protobuf name, unless it would shadow a {@code java.lang} class in a generated Java client. */
    private static String name(GenericDescriptor type) {
        return type.getName().equals("Override") ? "StatusOverride" : type.getName();
    }

    /** Returns the JSON schema of a field that is used as a path or query parameter. */
    ObjectNode parameter(FieldDescriptor field) {
        ObjectNode schema = scalar(field);
        if (field.getJavaType() == JavaType.ENUM) {
            FieldValueParser.shortNames(field.getEnumType())
                    .forEach(name -> schema.withArray("enum").add(name));
        }
        return field.isRepeated() ? type("array").set("items", schema) : schema;
    }

    /** Returns the schema of a scalar. 64-bit numbers are strings, because many JSON parsers lose precision on them. */
    private static ObjectNode scalar(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case BYTE_STRING -> type("string").put("contentEncoding", "base64");
            case BOOLEAN -> type("boolean");
            case DOUBLE -> type("number").put("format", "double");
            case INT -> type("integer").put("minimum", 0).put("maximum", MAX_UINT32);
            case LONG -> type("string").put("format", "uint64").put("pattern", "^[0-9]+$");
            default -> type("string");
        };
    }

    private void describe(ObjectNode schema, String fullName) {
        String comment = comments.of(fullName);
        if (!comment.isEmpty()) {
            schema.put("description", comment);
        }
    }

    private static ObjectNode reference(String name) {
        return JsonNodeFactory.instance.objectNode().put("$ref", "#/components/schemas/" + name);
    }

    private static ObjectNode type(String name) {
        return JsonNodeFactory.instance.objectNode().put("type", name);
    }
}
