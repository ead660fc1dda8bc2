package io.serviceregistry.node.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.internal.file.FileMode;
import io.serviceregistry.internal.file.StagedFile;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class StagedFileTest {
    private static final byte[] NEW = {'n', 'e', 'w'};

    @TempDir
    Path directory;

    @Test
    void theTargetChangesOnlyAtTheCommit() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "old");

        try (StagedFile staged = StagedFile.create(file, FileMode.OWNER_ONLY)) {
            staged.write(NEW);
            assertThat(file).hasContent("old");
            staged.commit();
        }

        assertThat(file).hasContent("new");
        assertThat(directory.toFile().list()).containsExactly("file");
    }

    @Test
    void aFailedWriteLeavesOnlyTheOldFile() throws IOException {
        Path file = Files.writeString(directory.resolve("file"), "old");

        try (StagedFile staged = StagedFile.create(file, FileMode.OWNER_ONLY)) {
            assertThatThrownBy(() -> staged.write(channel -> {
                        throw new IOException("the disk is full");
                    }))
                    .hasMessage("the disk is full");
        }

        assertThat(file).hasContent("old");
        assertThat(directory.toFile().list()).containsExactly("file");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs POSIX permissions")
    void aFileLeftByACrashPassesOnNeitherItsContentNorItsPermissions() throws IOException {
        Path file = directory.resolve("file");
        FileMode.WORLD_READABLE.applyTo(Files.writeString(directory.resolve("file.tmp"), "left by a crash"));

        try (StagedFile staged = StagedFile.createNamed(file, "file.tmp")) {
            staged.write(NEW);
            staged.commit();
        }

        assertThat(file).hasContent("new");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void worksOnAFileSystemWithoutPosixPermissions() throws IOException {
        try (FileSystem zip = FileSystems.newFileSystem(directory.resolve("files.zip"), Map.of("create", true))) {
            Path file = zip.getPath("/file");

            StagedFile.replaceWithoutFsync(file, NEW, FileMode.OWNER_ONLY);
            FileMode.OWNER_ONLY.applyTo(file);

            assertThat(FileMode.OWNER_ONLY.attributesFor(file)).isEmpty();
            assertThat(file).hasContent("new");
        }
    }
}
