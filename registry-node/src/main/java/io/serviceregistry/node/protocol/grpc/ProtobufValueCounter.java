package io.serviceregistry.node.protocol.grpc;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import io.serviceregistry.node.api.error.FieldValidationException;
import java.io.IOException;

/** Counts the values of an encoded Protobuf message without building it. Protobuf itself limits only the size and the depth. */
final class ProtobufValueCounter {
    /** Maximum number of values in a request: three times the largest valid one, a renewal of 10,000 leases. */
    static final int MAX_VALUES = 32_768;

    /** Protobuf's default limit. */
    private static final int MAX_DEPTH = 100;

    private static final String RULE =
            "a Protobuf message with at most " + MAX_VALUES + " values, nested at most " + MAX_DEPTH + " deep";

    private final CodedInputStream input;
    private int values;

    private ProtobufValueCounter(byte[] message) {
        this.input = CodedInputStream.newInstance(message);
    }

    /**
     * Returns the number of fields and list elements at all levels. An unknown field counts as one.
     *
     * @throws FieldValidationException if the message is malformed or exceeds a limit
     */
    static int count(Descriptor type, byte[] message) {
        ProtobufValueCounter counter = new ProtobufValueCounter(message);
        try {
            counter.countFields(type, 0);
        } catch (IOException e) {
            throw invalid("malformed, or nested too deeply");
        }
        return counter.values;
    }

    static FieldValidationException invalid(String description) {
        return FieldValidationException.describing("request", description, RULE);
    }

    private void countFields(Descriptor type, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw invalid("nested too deeply");
        }
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            add();
            FieldDescriptor field = WireFormat.getTagWireType(tag) == WireFormat.WIRETYPE_LENGTH_DELIMITED
                    ? type.findFieldByNumber(WireFormat.getTagFieldNumber(tag))
                    : null;
            if (field != null && (field.isPackable() || field.getType() == FieldDescriptor.Type.MESSAGE)) {
                int outer = input.pushLimit(input.readRawVarint32());
                countContent(field, depth);
                input.popLimit(outer);
            } else if (!input.skipField(tag)) {
                throw invalid("malformed");
            }
        }
    }

    private void countContent(FieldDescriptor field, int depth) throws IOException {
        if (!field.isPackable()) {
            countFields(field.getMessageType(), depth + 1);
            return;
        }
        while (!input.isAtEnd()) {
            add();
            input.skipField(field.getLiteType().getWireType());
        }
    }

    private void add() {
        if (++values > MAX_VALUES) {
            throw invalid("too many values");
        }
    }
}
