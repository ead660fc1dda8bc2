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
import io.serviceregistry.proto.log.v1.EntryOuterClass;
import io.serviceregistry.proto.log.v1.Snapshot;
import io.serviceregistry.proto.peer.v1.Membership;
import io.serviceregistry.proto.peer.v1.Peer;
import io.serviceregistry.proto.v1.Admin;
import io.serviceregistry.proto.v1.Discovery;
import io.serviceregistry.proto.v1.Registration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that released protobuf names, numbers and types do not change, because clients, other nodes and stored data depend on them. */
class ReleasedSchemaTest {
    private static final List<FileDescriptor> FILES = List.of(
            Admin.getDescriptor(),
            io.serviceregistry.proto.v1.Access.getDescriptor(),
            Discovery.getDescriptor(),
            Registration.getDescriptor(),
            Peer.getDescriptor(),
            Membership.getDescriptor(),
            EntryOuterClass.getDescriptor(),
            Snapshot.getDescriptor());

    @Test
    void keepsEveryReleasedFieldEnumValueAndMethod() {
        SortedSet<String> current = new TreeSet<>();
        for (FileDescriptor file : FILES) {
            add(file, current);
            file.getDependencies().forEach(dependency -> add(dependency, current));
        }
        ReleasedNames.assertKept("schema.txt", current);
    }

    /**
     * The C#, PHP and Ruby options equal the defaults of their generators, and the Go package has the name that the released manual
     * assigned. Any other option, such as an Objective-C or Swift prefix, could rename the code that users generate.
     */
    @Test
    void thePublicFilesKeepTheNamesOfGeneratedCode() {
        FileOptions expected = FileOptions.newBuilder()
                .setCsharpNamespace("Registry.V1")
                .setGoPackage("serviceregistry.io/proto/v1/registry")
                .setJavaMultipleFiles(true)
                .setJavaPackage("io.serviceregistry.proto.v1")
                .setPhpNamespace("Registry\\V1")
                .setRubyPackage("Registry::V1")
                .build();
        assertThat(FILES.stream()
                        .flatMap(file -> Stream.concat(Stream.of(file), file.getDependencies().stream()))
                        .filter(file -> file.getPackage().equals("registry.v1")))
                .isNotEmpty()
                .allSatisfy(
                        file -> assertThat(file.getOptions()).as(file.getName()).isEqualTo(expected));
    }

    private static void add(FileDescriptor file, SortedSet<String> lines) {
        if (!file.getPackage().startsWith("registry.")) {
            return;
        }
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
