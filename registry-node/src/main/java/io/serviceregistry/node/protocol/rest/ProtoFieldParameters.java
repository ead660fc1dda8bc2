package io.serviceregistry.node.protocol.rest;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import io.serviceregistry.node.api.error.FieldValidationException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The scalar fields of a protobuf request that a URL path or query can set, by dotted name such as {@code read.consistency}. A repeated
 * field is set by repeating the parameter.
 */
final class ProtoFieldParameters {
    private final Map<String, List<FieldDescriptor>> fieldPaths = new LinkedHashMap<>();

    ProtoFieldParameters(Descriptor request) {
        collect(request, "", List.of());
    }

    private void collect(Descriptor message, String prefix, List<FieldDescriptor> fieldPath) {
        for (FieldDescriptor field : message.getFields()) {
            List<FieldDescriptor> extended = new ArrayList<>(fieldPath);
            extended.add(field);
            String name = prefix + field.getName();
            if (field.getJavaType() != JavaType.MESSAGE) {
                fieldPaths.put(name, List.copyOf(extended));
            } else if (!field.isRepeated()) {
                collect(field.getMessageType(), name + '.', extended);
            }
        }
    }

    /** Returns all parameter names, in schema order. */
    Set<String> names() {
        return fieldPaths.keySet();
    }

    FieldDescriptor field(String name) {
        List<FieldDescriptor> fieldPath = fieldPath(name);
        return fieldPath.get(fieldPath.size() - 1);
    }

    /** Returns true if a request can have both parameters, that is, unless they are different alternatives of a {@code oneof}. */
    boolean areCompatible(String name, String other) {
        FieldDescriptor first = fieldPath(name).get(0);
        FieldDescriptor second = fieldPath(other).get(0);
        return first.equals(second)
                || first.getRealContainingOneof() == null
                || !first.getRealContainingOneof().equals(second.getRealContainingOneof());
    }

    /** Sets a field of the request from the values of its query parameter. */
    void set(Message.Builder request, String name, List<String> values) {
        List<FieldDescriptor> fieldPath = fieldPath(name);
        FieldDescriptor field = fieldPath.get(fieldPath.size() - 1);
        if (!field.isRepeated() && values.size() > 1) {
            throw FieldValidationException.describing(name, values.size() + " of them", "at most one");
        }
        Message.Builder parent = parent(request, fieldPath, name);
        OneofChecks.requireUnset(parent, field, name);
        for (String value : values) {
            Object parsed = FieldValueParser.parse(field, name, value);
            if (field.isRepeated()) {
                parent.addRepeatedField(field, parsed);
            } else {
                parent.setField(field, parsed);
            }
        }
    }

    /** Sets a field of the request from a path variable. Rejects the request if the body has set a different value. */
    void setFromPath(Message.Builder request, String name, String value) {
        if (value.isBlank()) {
            throw FieldValidationException.describing(name, "empty", "a value in the path");
        }
        List<FieldDescriptor> fieldPath = fieldPath(name);
        FieldDescriptor field = fieldPath.get(fieldPath.size() - 1);
        Message.Builder parent = parent(request, fieldPath, name);
        Object parsed = FieldValueParser.parse(field, name, value);
        Object present = parent.getField(field);
        if (!present.equals(field.getDefaultValue()) && !present.equals(parsed)) {
            throw new FieldValidationException(name, present.toString(), value + ", as in the path");
        }
        parent.setField(field, parsed);
    }

    private List<FieldDescriptor> fieldPath(String name) {
        List<FieldDescriptor> fieldPath = fieldPaths.get(name);
        if (fieldPath == null) {
            throw new IllegalArgumentException(name + " (expected: one of " + names() + ')');
        }
        return fieldPath;
    }

    private static Message.Builder parent(Message.Builder request, List<FieldDescriptor> fieldPath, String name) {
        Message.Builder parent = request;
        for (FieldDescriptor field : fieldPath.subList(0, fieldPath.size() - 1)) {
            OneofChecks.requireNoOther(parent, field, name);
            parent = parent.getFieldBuilder(field);
        }
        return parent;
    }
}
