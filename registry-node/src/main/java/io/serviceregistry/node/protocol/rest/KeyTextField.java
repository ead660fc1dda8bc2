package io.serviceregistry.node.protocol.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.proto.v1.GetKeyResponse;
import io.serviceregistry.proto.v1.KeyEntry;
import io.serviceregistry.proto.v1.KeyWrite;
import io.serviceregistry.proto.v1.ListKeysRequestOrBuilder;
import io.serviceregistry.proto.v1.ListKeysResponse;
import io.serviceregistry.proto.v1.PutKeyRequest;
import io.serviceregistry.proto.v1.WatchKeysResponse;
import java.util.List;

/**
 * The JSON field {@code text}, which has the value of a key as plain text instead of Base64.
 *
 * <p>The protobuf requests do not have the field: an older node would ignore it in a gRPC call, and store an empty value.
 */
final class KeyTextField {
    static final String NAME = "text";
    static final String DESCRIPTION = "The value as plain text, which is stored in UTF-8. An alternative to `value`.";

    private KeyTextField() {}

    /** Returns true if the JSON of this part of a request may have the field. */
    static boolean appliesTo(Descriptor message) {
        return message.equals(PutKeyRequest.getDescriptor()) || message.equals(KeyWrite.getDescriptor());
    }

    /** Sets the value of a write. The write may already have the same value, as a response has both fields. */
    static void read(Message.Builder write, String path, JsonNode text) {
        FieldDescriptor value = write.getDescriptorForType().findFieldByName("value");
        if (text.isNull() && write.hasField(value)) {
            return; // generated clients send null for the alternative that they do not use
        }
        if (!text.isTextual()) {
            throw FieldValidationException.describing(path, "not a string", "a string in quotes");
        }
        ByteString bytes = ByteString.copyFromUtf8(FieldValueParser.string(path, text.asText()));
        if (write.hasField(value) && !write.getField(value).equals(bytes)) {
            throw FieldValidationException.describing(path, "differs from value", "either text or value");
        }
        write.setField(value, bytes);
    }

    /** Returns the response with the text of each key in it. */
    static Message addTo(Message response, MessageOrBuilder request) {
        if (response instanceof GetKeyResponse one && one.hasEntry()) {
            return one.toBuilder().setEntry(withText(one.getEntry())).build();
        }
        if (response instanceof ListKeysResponse page && !((ListKeysRequestOrBuilder) request).getKeysOnly()) {
            return page.toBuilder()
                    .clearEntries()
                    .addAllEntries(withText(page.getEntriesList()))
                    .build();
        }
        if (response instanceof WatchKeysResponse changes) {
            return changes.toBuilder()
                    .clearWritten()
                    .addAllWritten(withText(changes.getWrittenList()))
                    .build();
        }
        return response;
    }

    private static List<KeyEntry> withText(List<KeyEntry> entries) {
        return entries.stream().map(KeyTextField::withText).toList();
    }

    private static KeyEntry withText(KeyEntry entry) {
        return entry.getValue().isValidUtf8()
                ? entry.toBuilder().setTextBytes(entry.getValue()).build()
                : entry;
    }
}
