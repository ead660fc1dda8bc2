package io.serviceregistry.node.protocol.rest;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.serviceregistry.node.api.error.FieldValidationException;

/** Rejects requests that set several fields of a protobuf {@code oneof}, where the last one would otherwise win silently. */
final class OneofChecks {
    private OneofChecks() {}

    /** Rejects the field if another field of its {@code oneof} is set. The field itself may be set, so it can be filled in steps. */
    static void requireNoOther(Message.Builder parent, FieldDescriptor field, String path) {
        if (!parent.hasField(field)) {
            requireUnset(parent, field, path);
        }
    }

    static void requireUnset(Message.Builder parent, FieldDescriptor field, String path) {
        OneofDescriptor oneof = field.getRealContainingOneof();
        if (oneof != null && parent.hasOneof(oneof)) {
            String other = parent.getOneofFieldDescriptor(oneof).getName();
            var names = oneof.getFields().stream().map(FieldDescriptor::getName).toList();
            throw FieldValidationException.describing(path, "given beside " + other, "at most one of " + names);
        }
    }
}
