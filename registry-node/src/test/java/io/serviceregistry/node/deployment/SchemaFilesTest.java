package io.serviceregistry.node.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests that clients can be generated from the .proto files in the repository, with only protoc's well-known types in addition. */
class SchemaFilesTest {
    private static final Path SOURCES = Path.of("../registry-proto/src");
    private static final Path OURS = SOURCES.resolve("main/proto");
    private static final Path THIRD_PARTY = SOURCES.resolve("third-party");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import (?:public )?\"(.+)\";");

    @Test
    void everyImportOfThePublicSchemaExists() throws Exception {
        Deque<String> toRead = new ArrayDeque<>(List.of(
                "registry/v1/registration.proto",
                "registry/v1/discovery.proto",
                "registry/v1/access.proto",
                "registry/v1/diagnostics.proto",
                "registry/v1/federation.proto",
                "registry/v1/incidents.proto",
                "registry/v1/traffic.proto",
                "registry/v1/admin.proto"));
        Set<String> read = new HashSet<>();
        while (!toRead.isEmpty()) {
            String name = toRead.remove();
            if (name.startsWith("google/protobuf/") || !read.add(name)) {
                continue;
            }
            Path file = Files.exists(OURS.resolve(name)) ? OURS.resolve(name) : THIRD_PARTY.resolve(name);
            assertThat(file).exists();
            Matcher imports = IMPORT.matcher(Files.readString(file));
            while (imports.find()) {
                toRead.add(imports.group(1));
            }
        }
        assertThat(read).contains("google/api/annotations.proto", "google/api/http.proto");
    }

    /** The vendored .proto files must equal those in the library that the build uses. */
    @Test
    void thirdPartyFilesAreUnmodified() throws Exception {
        for (String name : List.of("google/api/annotations.proto", "google/api/http.proto")) {
            assertThat(Files.readString(THIRD_PARTY.resolve(name))).isEqualTo(fromLibrary(name));
        }
    }

    private static String fromLibrary(String name) throws IOException {
        try (InputStream file = SchemaFilesTest.class.getResourceAsStream('/' + name)) {
            assertThat(file).as(name).isNotNull();
            return new String(file.readAllBytes(), UTF_8);
        }
    }
}
