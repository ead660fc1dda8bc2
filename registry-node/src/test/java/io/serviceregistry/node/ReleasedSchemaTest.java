package io.serviceregistry.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileOptions;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import io.serviceregistry.node.testkit.ReleasedNames;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that released protobuf names, numbers and types do not change, because clients, other nodes and stored data depend on them. */
class ReleasedSchemaTest {
    private static final Pattern FIRST_MESSAGE =
            Pattern.compile("(?ms)^option java_package = \"(.+?)\".*?^message (\\w+)");

    @Test
    void keepsEveryReleasedFieldEnumValueAndMethod() throws Exception {
        SortedSet<String> current = new TreeSet<>();
        schemas("").forEach(file -> add(file, current));
        ReleasedNames.assertKept("schema.txt", current);
    }

    /**
     * The C#, PHP and Ruby options equal the defaults of their generators, and the Go package has the name that the released manual
     * assigned. Any other option, such as an Objective-C or Swift prefix, could rename the code that users generate.
     */
    @Test
    void thePublicFilesKeepTheNamesOfGeneratedCode() throws Exception {
        FileOptions expected = FileOptions.newBuilder()
                .setCsharpNamespace("Registry.V1")
                .setGoPackage("serviceregistry.io/proto/v1/registry")
                .setJavaMultipleFiles(true)
                .setJavaPackage("io.serviceregistry.proto.v1")
                .setPhpNamespace("Registry\\V1")
                .setRubyPackage("Registry::V1")
                .build();
        assertThat(schemas("v1"))
                .isNotEmpty()
                .allSatisfy(
                        file -> assertThat(file.getOptions()).as(file.getName()).isEqualTo(expected));
    }

    /** Returns all schemas below a directory, except those in {@code door}, which only encode the public messages in another way. */
    private static List<FileDescriptor> schemas(String directory) throws Exception {
        List<FileDescriptor> schemas = new ArrayList<>();
        try (Stream<Path> tree = Files.walk(Path.of("../registry-proto/src/main/proto/registry", directory))) {
            for (Path file :
                    tree.filter(each -> each.toString().endsWith(".proto")).toList()) {
                MatchResult first = FIRST_MESSAGE
                        .matcher(Files.readString(file))
                        .results()
                        .findFirst()
                        .orElseThrow();
                Class<?> message = Class.forName(first.group(1) + '.' + first.group(2));
                schemas.add(((Descriptor) message.getMethod("getDescriptor").invoke(null)).getFile());
            }
        }
        schemas.removeIf(file -> file.getPackage().startsWith("registry.door"));
        return schemas;
    }

    private static void add(FileDescriptor file, SortedSet<String> lines) {
        file.getMessageTypes().forEach(message -> add(message, lines));
        file.getEnumTypes().forEach(type -> add(type, lines));
        for (ServiceDescriptor service : file.getServices()) {
            for (MethodDescriptor method : service.getMethods()) {
                lines.add("rpc " + method.getFullName() + '('
                        + (method.isClientStreaming() ? "stream " : "")
                        + method.getInputType().getFullName() + ") returns ("
                        + (method.isServerStreaming() ? "stream " : "")
                        + method.getOutputType().getFullName() + ')');
            }
        }
    }

    private static void add(Descriptor message, SortedSet<String> lines) {
        for (FieldDescriptor field : message.getFields()) {
            lines.add("field " + field.getFullName() + " = " + field.getNumber() + ", "
                    + (field.isRepeated() ? "repeated " : field.hasPresence() ? "optional " : "")
                    + type(field) + ", in JSON " + field.getJsonName());
        }
        message.getNestedTypes().forEach(nested -> add(nested, lines));
        message.getEnumTypes().forEach(type -> add(type, lines));
    }

    private static void add(EnumDescriptor type, SortedSet<String> lines) {
        type.getValues().forEach(value -> lines.add("value " + value.getFullName() + " = " + value.getNumber()));
    }

    private static String type(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> field.getMessageType().getFullName();
            case ENUM -> field.getEnumType().getFullName();
            default -> field.getType().name();
        };
    }
}
