package io.serviceregistry.node.http.rest;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.Message;
import io.serviceregistry.node.service.InvalidFieldException;

/** Rejects requests that set several fields of a protobuf {@code oneof}, where the last one would otherwise win silently. */
final class OneOfs {
    private OneOfs() {}

    /** Rejects the field if another field of its {@code oneof} is set. The field itself may be set, so it can be filled in steps. */
    static void requireNoOther(Message.Builder holder, FieldDescriptor field, String path) {
        if (!holder.hasField(field)) {
            requireFree(holder, field, path);
        }
    }

    static void requireFree(Message.Builder holder, FieldDescriptor field, String path) {
        OneofDescriptor oneof = field.getRealContainingOneof();
        if (oneof != null && holder.hasOneof(oneof)) {
            throw InvalidFieldException.noting(
                    path,
                    "given beside " + holder.getOneofFieldDescriptor(oneof).getName(),
                    "at most one of "
                            + oneof.getFields().stream()
                                    .map(FieldDescriptor::getName)
                                    .toList());
        }
    }
}
