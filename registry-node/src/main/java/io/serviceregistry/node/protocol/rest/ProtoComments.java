package io.serviceregistry.node.protocol.rest;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.SourceCodeInfo.Location;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/** The comments of the {@code .proto} files by fully qualified name. The generated code does not include them. */
final class ProtoComments {
    private static final String SCHEMA = "/registry/schema.binpb";

    /** The fields of {@code descriptor.proto} that list the schema elements whose comments are used. */
    private static final Set<String> ELEMENTS =
            Set.of("message_type", "field", "enum_type", "value", "service", "method");

    private final Map<String, String> comments = new HashMap<>();

    private ProtoComments(FileDescriptorSet schema) {
        schema.getFileList()
                .forEach(file -> file.getSourceCodeInfo().getLocationList().forEach(location -> put(file, location)));
    }

    /** Loads the comments from the descriptor set that was built with the schema. */
    static ProtoComments load() {
        try (InputStream schema = ProtoComments.class.getResourceAsStream(SCHEMA)) {
            if (schema == null) {
                throw new IllegalStateException(SCHEMA + ": absent (expected: beside the generated code)");
            }
            return new ProtoComments(FileDescriptorSet.parseFrom(schema));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the comment of a schema element, or an empty string if it has none. */
    String of(String fullName) {
        return comments.getOrDefault(fullName, "");
    }

    private void put(FileDescriptorProto file, Location location) {
        String name = name(file, location.getPathList());
        if (name != null && location.hasLeadingComments()) {
            comments.put(
                    file.getPackage() + '.' + name,
                    location.getLeadingComments().replaceAll("(?m)^ ", "").strip());
        }
    }

    /** Returns the name of the element at a {@code SourceCodeInfo} path, which alternates field numbers and indexes, or null. */
    private static @Nullable String name(FileDescriptorProto file, List<Integer> path) {
        StringJoiner name = new StringJoiner(".");
        Message element = file;
        for (int i = 0; i + 1 < path.size(); i += 2) {
            FieldDescriptor field = element.getDescriptorForType().findFieldByNumber(path.get(i));
            if (field == null || !ELEMENTS.contains(field.getName())) {
                return null;
            }
            element = (Message) element.getRepeatedField(field, path.get(i + 1));
            name.add((String) element.getField(element.getDescriptorForType().findFieldByName("name")));
        }
        return path.size() % 2 == 0 ? name.toString() : null;
    }
}
