package io.serviceregistry.cli.command.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.outcome.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AtomicOutputFileTest {
    @TempDir
    private Path directory;

    @Test
    void writesTheFileWithOwnerOnlyPermissions() throws IOException {
        Path file = directory.resolve("backup");
        Path written = AtomicOutputFile.at(file, false).write(temporary -> Files.writeString(temporary, "whole"));
        assertThat(written).doesNotExist();
        assertThat(file).hasContent("whole");
        assertThat(Files.getPosixFilePermissions(file)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertHasOneFile(directory);
    }

    @Test
    void failedWriteLeavesNoFile() {
        Path file = directory.resolve("backup");
        assertThatThrownBy(() -> AtomicOutputFile.at(file, false).write(AtomicOutputFileTest::failHalfWay))
                .hasMessage("the node is lost");
        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void keepsTheOldFileUntilTheNewContentIsComplete() throws IOException {
        Path file = Files.writeString(directory.resolve("backup"), "of yesterday");
        assertThatThrownBy(() -> AtomicOutputFile.at(file, true).write(AtomicOutputFileTest::failHalfWay))
                .hasMessage("the node is lost");
        assertThat(file).hasContent("of yesterday");
        assertHasOneFile(directory);
        AtomicOutputFile.at(file, true).write(temporary -> Files.writeString(temporary, "of today"));
        assertThat(file).hasContent("of today");
    }

    @Test
    void doesNotOverwriteWithoutForce() throws IOException {
        Path file = Files.writeString(directory.resolve("backup"), "of yesterday");
        assertThatThrownBy(() -> AtomicOutputFile.at(file, false))
                .isInstanceOf(CliException.class)
                .hasMessageContaining("already exists; use --force to overwrite it");
    }

    @Test
    void rejectsADirectoryBeforeWriting() {
        for (boolean overwrite : new boolean[] {false, true}) {
            assertThatThrownBy(() -> AtomicOutputFile.at(directory, overwrite))
                    .isInstanceOf(CliException.class)
                    .hasMessage(directory + " is a directory (expected: a file in it)");
        }
    }

    private static void assertHasOneFile(Path folder) throws IOException {
        try (var files = Files.list(folder)) {
            assertThat(files).hasSize(1);
        }
    }

    private static Path failHalfWay(Path temporary) throws IOException {
        Files.writeString(temporary, "half");
        throw new IOException("the node is lost");
    }
}
