package io.serviceregistry.node.datadir;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs({OS.LINUX, OS.MAC})
class OwnerOnlyFilesTest {
    @Test
    void restrictsExistingDataAtStartupAndIgnoresOtherFiles(@TempDir Path root) throws Exception {
        DataDirectory.open(root, "test", "n1").close();
        Path raft = Files.createDirectory(root.resolve("raft"));
        Path log = readable(raft.resolve("log"));
        Path notes = readable(root.resolve("notes"));
        Files.createSymbolicLink(raft.resolve("link"), notes);

        DataDirectory.open(root, "test", "n1").close();

        assertThat(List.of(permissions(root), permissions(raft))).containsOnly("rwx------");
        assertThat(List.of(permissions(log), permissions(root.resolve("node.properties"))))
                .containsOnly("rw-------");
        assertThat(permissions(notes)).isEqualTo("rw-r--r--");
    }

    @Test
    void restrictsAnExportEvenIfItOverwritesAReadableFile(@TempDir Path root) throws Exception {
        for (Path file : List.of(root.resolve("new"), readable(root.resolve("old")))) {
            OwnerOnlyFiles.newOutputStream(file).close();

            assertThat(permissions(file)).isEqualTo("rw-------");
        }
    }

    private static Path readable(Path file) throws IOException {
        return Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString("rw-r--r--"));
    }

    private static String permissions(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
