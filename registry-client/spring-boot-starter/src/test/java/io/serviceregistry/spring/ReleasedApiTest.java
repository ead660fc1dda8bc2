package io.serviceregistry.spring;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.node.testkit.JavaSignatures;
import io.serviceregistry.node.testkit.ReleasedNames;
import java.io.File;
import java.io.IOException;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Verifies that applications written against a release of the starter or of {@code registry-test} keep working. */
class ReleasedApiTest {
    @Test
    void keepsAllReleasedSignatures() {
        ReleasedNames.assertKeptApi(
                "starter-api.txt",
                JavaSignatures.of(
                        "io.serviceregistry.spring",
                        type -> !type.getPackageName().endsWith(".internal")));
        ReleasedNames.assertKeptApi("test-api.txt", JavaSignatures.of("io.serviceregistry.test", type -> true));
    }

    @Test
    void keepsAllReleasedProperties() throws IOException {
        File metadata = new File("target/classes/META-INF/spring-configuration-metadata.json");
        var properties = new ObjectMapper().readTree(metadata).get("properties");
        ReleasedNames.assertKept("properties.txt", new TreeSet<>(properties.findValuesAsText("name")));
    }
}
