package io.serviceregistry.node.protocol.rest;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorSet;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.DescriptorProtos.SourceCodeInfo.Location;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The comments of the {@code .proto} files by fully qualified name. The generated code does not include them. */
final class ProtoComments {
    private static final String SCHEMA = "/registry/schema.binpb";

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
        if (path.size() != 2 && path.size() != 4) {
            return null;
        }
        int outer = path.get(1);
        boolean whole = path.size() == 2;
        switch (path.get(0)) {
            case FileDescriptorProto.MESSAGE_TYPE_FIELD_NUMBER -> {
                DescriptorProto message = file.getMessageType(outer);
                return whole
                        ? message.getName()
                        : path.get(2) == DescriptorProto.FIELD_FIELD_NUMBER
                                ? message.getName()
                                        + '.'
                                        + message.getField(path.get(3)).getName()
                                : null;
            }
            case FileDescriptorProto.ENUM_TYPE_FIELD_NUMBER -> {
                EnumDescriptorProto type = file.getEnumType(outer);
                return whole
                        ? type.getName()
                        : path.get(2) == EnumDescriptorProto.VALUE_FIELD_NUMBER
                                ? type.getName()
                                        + '.'
                                        + type.getValue(path.get(3)).getName()
                                : null;
            }
            case FileDescriptorProto.SERVICE_FIELD_NUMBER -> {
                ServiceDescriptorProto service = file.getService(outer);
                return whole
                        ? service.getName()
                        : path.get(2) == ServiceDescriptorProto.METHOD_FIELD_NUMBER
                                ? service.getName()
                                        + '.'
                                        + service.getMethod(path.get(3)).getName()
                                : null;
            }
            default -> {
                return null;
            }
        }
    }
}
