package io.serviceregistry.node.protocol.xds;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.serviceregistry.node.api.error.FieldValidationException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Reads single string and message fields of an encoded Protobuf message, and skips all others. So Envoy's long description of itself is
 * never parsed, and a request cannot expand into many objects. Every method throws {@link FieldValidationException} if the message is
 * malformed.
 */
record XdsMessageReader(ByteString encoded) {
    /** Maximum number of values of a field that is not repeated. Protobuf allows any number, but libraries write one. */
    private static final int MAX_OCCURRENCES = 16;

    /** Returns the value of a string field, or an empty string if it is absent. */
    String string(XdsField field) {
        return find(field).map(value -> value.asString(field)).orElse("");
    }

    /** Returns the value of a message field, or an empty message if it is absent. */
    XdsMessageReader message(XdsField field) {
        return find(field).orElse(new XdsMessageReader(ByteString.EMPTY));
    }

    /** Returns the value of a field. If it occurs more than once, returns the last value. */
    Optional<XdsMessageReader> find(XdsField field) {
        List<XdsMessageReader> values = repeated(field, MAX_OCCURRENCES);
        return values.isEmpty() ? Optional.empty() : Optional.of(values.get(values.size() - 1));
    }

    /** Returns the values of a repeated field, or throws if there are more than {@code max}. */
    List<XdsMessageReader> repeated(XdsField field, int max) {
        List<XdsMessageReader> values = new ArrayList<>();
        CodedInputStream input = encoded.newCodedInput();
        input.enableAliasing(true);
        try {
            for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) != field.number()) {
                    if (!input.skipField(tag)) {
                        throw malformed();
                    }
                } else if (WireFormat.getTagWireType(tag) != WireFormat.WIRETYPE_LENGTH_DELIMITED) {
                    throw malformed();
                } else if (values.size() == max) {
                    throw FieldValidationException.describing(field.schemaName(), "too many", "at most " + max);
                } else {
                    values.add(new XdsMessageReader(input.readBytes()));
                }
            }
        } catch (IOException e) {
            throw malformed();
        }
        return values;
    }

    /** Returns the encoded bytes from the first to the last occurrence of a field, without copying them. */
    ByteString span(XdsField field) {
        CodedInputStream input = encoded.newCodedInput();
        int start = 0;
        int end = 0;
        try {
            while (!input.isAtEnd()) {
                int offset = input.getTotalBytesRead();
                int tag = input.readTag();
                if (!input.skipField(tag)) {
                    throw malformed();
                }
                if (WireFormat.getTagFieldNumber(tag) == field.number()) {
                    start = end == 0 ? offset : start;
                    end = input.getTotalBytesRead();
                }
            }
        } catch (IOException e) {
            throw malformed();
        }
        return encoded.substring(start, end);
    }

    /** Returns these bytes as the value of a string field. */
    String asString(XdsField field) {
        if (!encoded.isValidUtf8()) {
            throw FieldValidationException.describing(field.schemaName(), "invalid UTF-8", "text");
        }
        return encoded.toStringUtf8();
    }

    private static FieldValidationException malformed() {
        return FieldValidationException.describing(
                "request", "malformed Protobuf", "an envoy.service.discovery.v3.DiscoveryRequest");
    }
}
