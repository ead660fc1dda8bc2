package io.serviceregistry.node.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.internal.file.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DurableFilesTest {
    @Test
    void fsyncsAFileAndItsDirectoryOnThisSystem(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "content");

        DurableFiles.fsync(file);
        DurableFiles.fsyncParent(file);

        assertThat(file).hasContent("content");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc, which rejects every fsync")
    void aFailedDirectoryFsyncIsReported() {
        assertThatThrownBy(() -> DurableFiles.fsync(Path.of("/proc"))).isInstanceOf(IOException.class);
    }
}
