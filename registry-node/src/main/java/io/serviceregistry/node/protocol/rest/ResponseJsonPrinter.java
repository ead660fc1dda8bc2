package io.serviceregistry.node.protocol.rest;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import com.google.protobuf.util.JsonFormat;
import io.serviceregistry.node.protocol.common.ImplicitPresenceFields;
import io.serviceregistry.node.protocol.http.ResponseBody;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.io.BufferedWriter;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Prints protobuf responses as JSON, with the schema's field names and 64-bit numbers as strings. Fields with default values are included,
 * so that clients need not handle their absence. Thread-safe.
 */
final class ResponseJsonPrinter {
    /** Enough to collect the printer's tiny writes. The default of 8,192 would be most of what a small response allocates. */
    private static final int BUFFER_CHARS = 512;

    private final JsonFormat.Printer withoutLeaseState;
    private final JsonFormat.Printer full;

    ResponseJsonPrinter(List<ServiceDescriptor> services) {
        Set<FieldDescriptor> always = ImplicitPresenceFields.of(services.stream()
                .flatMap(service -> service.getMethods().stream())
                .map(MethodDescriptor::getOutputType)
                .toList());
        JsonFormat.Printer plain =
                JsonFormat.printer().preservingProtoFieldNames().omittingInsignificantWhitespace();
        this.full = plain.includingDefaultValueFields(always);
        Set<FieldDescriptor> stable = new HashSet<>(always);
        stable.remove(Instance.getDescriptor().findFieldByNumber(Instance.RENEWALS_FIELD_NUMBER));
        this.withoutLeaseState = plain.includingDefaultValueFields(stable);
    }

    /** Returns the JSON of a response whose instances, if any, have no lease state. */
    String withoutLeaseState(MessageOrBuilder message) {
        try {
            return withoutLeaseState.print(message);
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the JSON of {@link #withoutLeaseState} from the first field after {@code header} on. */
    String fieldsAfterHeader(Message response) {
        FieldDescriptor header = response.getDescriptorForType().findFieldByName("header");
        return withoutLeaseState(response.toBuilder().clearField(header)).substring(1);
    }

    /** Returns a response without lease state, split after its header. */
    CompressedCatalogReads.Parts parts(Message response) {
        return new CompressedCatalogReads.Parts(
                (ResponseHeader)
                        response.getField(response.getDescriptorForType().findFieldByName("header")),
                out -> out.write((fieldsAfterHeader(response) + '\n').getBytes(StandardCharsets.UTF_8)),
                response.getSerializedSize());
    }

    /** Returns a writer that prints the JSON directly into the response body, which avoids copying a large response. */
    ResponseBody.Writer body(MessageOrBuilder message, boolean withLeaseState) {
        return out -> {
            try (Writer text = new BufferedWriter(new OutputStreamWriter(out, StandardCharsets.UTF_8), BUFFER_CHARS)) {
                (withLeaseState ? full : withoutLeaseState).appendTo(message, text);
                text.append('\n');
            }
        };
    }
}
