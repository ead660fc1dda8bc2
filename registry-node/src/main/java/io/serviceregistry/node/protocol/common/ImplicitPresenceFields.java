package io.serviceregistry.node.protocol.common;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Finds the fields that JSON output includes even with their default value. The printer's own option differs between Protobuf versions. */
public final class ImplicitPresenceFields {
    private ImplicitPresenceFields() {}

    /** Returns the fields without presence of these messages, and of the messages that they contain. */
    public static Set<FieldDescriptor> of(List<Descriptor> messages) {
        Set<FieldDescriptor> fields = new HashSet<>();
        Set<Descriptor> seen = new HashSet<>();
        messages.forEach(message -> collect(message, seen, fields));
        return fields;
    }

    private static void collect(Descriptor message, Set<Descriptor> seen, Set<FieldDescriptor> fields) {
        if (!seen.add(message)) {
            return;
        }
        for (FieldDescriptor field : message.getFields()) {
            if (!field.hasPresence()) {
                fields.add(field);
            }
            if (field.getJavaType() == JavaType.MESSAGE) {
                collect(field.getMessageType(), seen, fields);
            }
        }
    }
}
