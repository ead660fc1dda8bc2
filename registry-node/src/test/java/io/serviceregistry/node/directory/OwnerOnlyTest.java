package io.serviceregistry.node.directory;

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
class OwnerOnlyTest {
    @Test
    void olderDataIsClosedAtTheStartAndWhatElseLiesThereIsLeft(@TempDir Path root) throws Exception {
        DataDirectory.open(root, "test", "n1").close();
        Path raft = Files.createDirectory(root.resolve("raft"));
        Path log = readable(raft.resolve("log"));
        Path notes = readable(root.resolve("notes"));
        Files.createSymbolicLink(raft.resolve("link"), notes);

        DataDirectory.open(root, "test", "n1").close();

        assertThat(List.of(rights(root), rights(raft))).containsOnly("rwx------");
        assertThat(List.of(rights(log), rights(root.resolve("node.properties"))))
                .containsOnly("rw-------");
        assertThat(rights(notes)).isEqualTo("rw-r--r--");
    }

    @Test
    void anExportIsClosedAlsoInPlaceOfAnOpenFile(@TempDir Path root) throws Exception {
        for (Path file : List.of(root.resolve("new"), readable(root.resolve("old")))) {
            OwnerOnly.write(file).close();

            assertThat(rights(file)).isEqualTo("rw-------");
        }
    }

    private static Path readable(Path file) throws IOException {
        return Files.setPosixFilePermissions(Files.createFile(file), PosixFilePermissions.fromString("rw-r--r--"));
    }

    private static String rights(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
