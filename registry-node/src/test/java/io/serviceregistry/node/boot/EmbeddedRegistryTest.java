package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedRegistryTest {
    @Test
    void deletesItsTemporaryDirectoryIfTheStartFails(@TempDir Path parent) throws IOException {
        Path directory = parent.resolve("registry");
        Files.createDirectories(directory.resolve("raft"));

        assertThatThrownBy(() -> EmbeddedRegistry.startTemporary(directory))
                .hasMessageContaining("has a log but no node.properties");

        assertThat(directory).doesNotExist();
    }
}
