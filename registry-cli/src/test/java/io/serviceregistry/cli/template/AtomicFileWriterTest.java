package io.serviceregistry.cli.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AtomicFileWriterTest {
    @TempDir
    private Path folder;

    @Test
    void replacesAtomicallyAndPreservesModeAndSymlink() throws IOException {
        Path file = Files.writeString(folder.resolve("a"), "the old one");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("r--r-----"));
        Path link = Files.createSymbolicLink(folder.resolve("link"), file);

        try (InputStream reader = Files.newInputStream(file)) {
            new AtomicFileWriter(false, null).write(Map.of(link, "new"), replaced -> {});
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

        assertThatThrownBy(() -> new AtomicFileWriter(false, null).write(texts, replaced -> {}))
                .hasMessageContaining("gone/b");

        assertThat(file).hasContent("old");
        assertThat(folder.toFile().list()).containsExactly("a");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void checkSeesAllNewTextsAndItsFailureReplacesNothing(boolean inPlace) throws IOException {
        Path same = Files.writeString(folder.resolve("a"), "same");
        Path changed = Files.writeString(folder.resolve("b"), "old");
        List<Path> checked = new ArrayList<>();
        AtomicFileWriter files = new AtomicFileWriter(inPlace, candidates -> {
            assertThat(candidates.get(0)).hasContent("same");
            assertThat(candidates.get(1)).hasContent("new");
            checked.addAll(candidates);
            throw new IllegalStateException("rejected");
        });

        assertThatThrownBy(() -> files.write(new TreeMap<>(Map.of(same, "same", changed, "new")), replaced -> {}))
                .hasMessage("rejected");

        assertThat(same).hasContent("same");
        assertThat(changed).hasContent("old");
        assertThat(checked.get(1)).doesNotExist();
    }

    @Test
    void writingInPlaceKeepsTheInode() throws IOException {
        Path file = Files.writeString(folder.resolve("a"), "the old one");
        Path sameInode = Files.createLink(folder.resolve("b"), file);

        new AtomicFileWriter(true, null).write(Map.of(file, "new"), replaced -> {});

        assertThat(sameInode).hasContent("new");
    }

    @ParameterizedTest
    @CsvSource({
        "/etc/inside.conf, true",
        "/srv/my proxy/a.conf, true",
        "/srv/my proxy/b.conf, false",
        "/data/my proxy/a.conf, false"
    })
    void bindMountIsFoundInThisAndInOtherMountNamespaces(String file, boolean mounted) throws IOException {
        Files.writeString(Files.createDirectory(folder.resolve("self")).resolve("mountinfo"), """
                20 1 8:1 / / rw - ext4 /dev/sda1 rw
                21 20 8:2 /data /srv rw - ext4 /dev/sda2 rw
                22 20 8:3 /host.conf /etc/inside.conf rw - ext4 /dev/sda3 rw
                """);
        Files.createDirectory(folder.resolve("6"));
        Files.writeString(Files.createDirectory(folder.resolve("7")).resolve("mountinfo"), """
                30 2 0:40 / / rw - overlay overlay rw
                31 30 8:2 /data/my\\040proxy/a.conf /etc/nginx/a.conf rw - ext4 /dev/sda2 rw
                32 30 8:2 /data/my\\040proxy /etc/folder rw - ext4 /dev/sda2 rw
                """);

        assertThat(new BindMountDetector(folder).contains(Path.of(file))).isEqualTo(mounted);
    }
}
