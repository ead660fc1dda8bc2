package io.serviceregistry.node.boot;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.WireFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/** Generates the costliest Protobuf messages of any type that stay within the size limit of a request. */
final class CostlyMessages {
    private static final int MAX_BYTES = (1 << 20) - 64;

    /** As many elements of two values as the limit on values allows. */
    private static final int LEGAL_ELEMENTS = 16_000;

    private static final int MAX_PATH = 4;
    private static final int UNKNOWN_FIELD = 2_000;

    private CostlyMessages() {}

    /** Returns messages by the name of their shape. The seed chooses among the fields that can have a shape. */
    static Map<String, byte[]> of(Descriptor type, RandomGenerator random) {
        Map<String, byte[]> messages = new LinkedHashMap<>();
        List<List<FieldDescriptor>> lists = paths(type, FieldDescriptor::isRepeated, MAX_PATH);
        if (!lists.isEmpty()) {
            List<FieldDescriptor> path = lists.get(random.nextInt(lists.size()));
            messages.put("a megabyte of empty values in " + path, list(path, Integer.MAX_VALUE));
            messages.put("many empty values in " + path, list(path, LEGAL_ELEMENTS));
        }
        List<List<FieldDescriptor>> texts =
                paths(type, field -> field.getType() == FieldDescriptor.Type.STRING, MAX_PATH);
        if (!texts.isEmpty()) {
            List<FieldDescriptor> path = texts.get(random.nextInt(texts.size()));
            String text = CostlyHttpRequests.pattern(random, random.nextBoolean() ? 1_000 : MAX_BYTES);
            messages.put(
                    "a long pattern in " + path,
                    nested(path, ByteString.copyFromUtf8(text)).toByteArray());
        }
        messages.put("unknown fields", encode(out -> {
            for (int number = UNKNOWN_FIELD; out.getTotalBytesWritten() < MAX_BYTES; number++) {
                out.writeUInt32(number, 0);
            }
        }));
        messages.put("deep nesting", encode(out -> {
            for (int wireType : List.of(WireFormat.WIRETYPE_START_GROUP, WireFormat.WIRETYPE_END_GROUP)) {
                for (int level = 0; level < MAX_BYTES / 4; level++) {
                    out.writeTag(UNKNOWN_FIELD, wireType);
                }
            }
        }));
        return messages;
    }

    private static List<List<FieldDescriptor>> paths(Descriptor type, Predicate<FieldDescriptor> wanted, int depth) {
        List<List<FieldDescriptor>> paths = new ArrayList<>();
        for (FieldDescriptor field : type.getFields()) {
            if (wanted.test(field)) {
                paths.add(List.of(field));
            }
            if (field.getType() == FieldDescriptor.Type.MESSAGE && depth > 1) {
                for (List<FieldDescriptor> rest : paths(field.getMessageType(), wanted, depth - 1)) {
                    List<FieldDescriptor> path = new ArrayList<>(List.of(field));
                    path.addAll(rest);
                    paths.add(path);
                }
            }
        }
        return paths;
    }

    /** Returns a message with the smallest elements in a list. An element that is a message has an unknown field. */
    private static byte[] list(List<FieldDescriptor> path, int maxElements) {
        FieldDescriptor list = path.get(path.size() - 1);
        if (list.isPackable()) {
            return nested(path, ByteString.copyFromUtf8("\1".repeat(Math.min(MAX_BYTES, maxElements))))
                    .toByteArray();
        }
        byte[] element = list.getType() == FieldDescriptor.Type.MESSAGE
                ? encode(out -> out.writeUInt32(UNKNOWN_FIELD, 0))
                : new byte[] {'a'};
        byte[] elements = encode(out -> {
            for (int i = 0; i < maxElements && out.getTotalBytesWritten() < MAX_BYTES; i++) {
                out.writeByteArray(list.getNumber(), element);
            }
        });
        return nested(path.subList(0, path.size() - 1), ByteString.copyFrom(elements))
                .toByteArray();
    }

    private static ByteString nested(List<FieldDescriptor> path, ByteString content) {
        return path.isEmpty()
                ? content
                : UnknownFieldSet.newBuilder()
                        .mergeLengthDelimitedField(
                                path.get(0).getNumber(), nested(path.subList(1, path.size()), content))
                        .build()
                        .toByteString();
    }

    private interface Fields {
        void writeTo(CodedOutputStream out) throws IOException;
    }

    private static byte[] encode(Fields fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(bytes);
        try {
            fields.writeTo(out);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
