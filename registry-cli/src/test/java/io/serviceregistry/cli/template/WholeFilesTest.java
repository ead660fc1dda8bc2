package io.serviceregistry.cli.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WholeFilesTest {
    @TempDir
    private Path folder;

    @Test
    void readerKeepsTheOldTextAndTheFileItsModeAndItsLink() throws IOException {
        Path file = Files.writeString(folder.resolve("a"), "the old one");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));
        Path link = Files.createSymbolicLink(folder.resolve("link"), file);

        try (InputStream reader = Files.newInputStream(file)) {
            WholeFiles.write(Map.of(link, "new"), replaced -> {});
            assertThat(reader).hasContent("the old one");
        }

        assertThat(link).isSymbolicLink().hasContent("new");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("r--r-----");
    }

    @Test
    void noneIsReplacedWhenOneCannotBeWritten() throws IOException {
        Path file = Files.writeString(folder.resolve("a"), "old");
        Map<Path, String> texts = new TreeMap<>(Map.of(file, "new", folder.resolve("gone/b"), "new"));

        assertThatThrownBy(() -> WholeFiles.write(texts, replaced -> {})).hasMessageContaining("gone/b");

        assertThat(file).hasContent("old");
        assertThat(folder.toFile().list()).containsExactly("a");
    }
}
