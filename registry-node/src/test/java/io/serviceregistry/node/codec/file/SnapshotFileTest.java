package io.serviceregistry.node.codec.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.codec.CorruptSnapshotException;
import io.serviceregistry.node.codec.SampleStateImages;
import io.serviceregistry.node.codec.StateImageCodec;
import io.serviceregistry.node.core.state.StateImage;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFileTest {
    private static final String CLUSTER = "cluster-1";

    @TempDir
    Path directory;

    private Path file;

    @BeforeEach
    void nameTheFile() {
        file = directory.resolve("snapshot.3_99");
    }

    @Test
    void roundTrips() throws IOException {
        StateImage image = SampleStateImages.withEverything();
        assertThat(SnapshotFile.write(file, image, CLUSTER)).isEqualTo(Files.size(file));
        SnapshotFile.verify(file);
        assertThat(SnapshotFile.read(file, CLUSTER)).isEqualTo(image);
        assertThat(directory).isDirectoryContaining(path -> path.equals(file));
        assertThat(directory.toFile().list()).hasSize(1);
    }

    @Test
    void theStateBeforeTheFirstEntryReadsBackEqual() throws IOException {
        StateImage image = SampleStateImages.empty();
        SnapshotFile.write(file, image, CLUSTER);
        assertThat(SnapshotFile.read(file, CLUSTER)).isEqualTo(image);
    }

    @Test
    void replacesAnExistingSnapshot() throws IOException {
        SnapshotFile.write(file, SampleStateImages.withEverything(), CLUSTER);
        SnapshotFile.write(file, SampleStateImages.empty(), CLUSTER);
        assertThat(SnapshotFile.read(file, CLUSTER)).isEqualTo(SampleStateImages.empty());
    }

    @Test
    void rejectsASnapshotOfAnotherCluster() throws IOException {
        SnapshotFile.write(file, SampleStateImages.withEverything(), CLUSTER);
        assertThatThrownBy(() -> SnapshotFile.read(file, "cluster-2"))
                .isInstanceOf(CorruptSnapshotException.class)
                .hasMessage(file + ": record 0: SnapshotHeader: cluster: cluster-1 (expected: cluster-2)");
    }

    @Test
    void detectsEveryFlippedBit() throws IOException {
        byte[] bytes = written(SampleStateImages.small());
        for (int bit = 0; bit < 8 * bytes.length; bit++) {
            byte[] damaged = bytes.clone();
            damaged[bit / 8] ^= (byte) (1 << bit % 8);
            Files.write(file, damaged);
            assertThatThrownBy(() -> SnapshotFile.read(file, CLUSTER))
                    .as("bit %s", bit)
                    .isInstanceOf(CorruptSnapshotException.class);
        }
    }

    @Test
    void detectsEveryTruncation() throws IOException {
        byte[] bytes = written(SampleStateImages.small());
        for (int length = 0; length < bytes.length; length++) {
            Files.write(file, Arrays.copyOf(bytes, length));
            assertThatThrownBy(() -> SnapshotFile.verify(file))
                    .as("%s of %s bytes", length, bytes.length)
                    .isInstanceOf(CorruptSnapshotException.class);
        }
    }

    @Test
    void detectsTrailingBytes() throws IOException {
        byte[] bytes = written(SampleStateImages.small());
        Files.write(file, Arrays.copyOf(bytes, bytes.length + 1));
        assertThatThrownBy(() -> SnapshotFile.verify(file)).isInstanceOf(CorruptSnapshotException.class);
        byte[] twice = Arrays.copyOf(bytes, 2 * bytes.length);
        System.arraycopy(bytes, 0, twice, bytes.length, bytes.length);
        Files.write(file, twice);
        assertThatThrownBy(() -> SnapshotFile.verify(file))
                .isInstanceOf(CorruptSnapshotException.class)
                .hasMessageContaining("length: ");
    }

    @Test
    void describesTheCorruption() throws IOException {
        byte[] bytes = written(SampleStateImages.small());
        damaged(bytes, 0, "not a snapshot file: invalid magic number in the header");
        damaged(bytes, 11, "version: 0 (expected: 1; a newer format requires a newer node version)");
        damaged(bytes, 40, "SHA-256 checksum mismatch: the file is corrupt");
        damaged(bytes, bytes.length - 1, "invalid snapshot footer: the file is truncated or corrupt");
        damaged(
                bytes,
                bytes.length - 41,
                "length: " + (bytes.length - 48) + " (expected: " + ((bytes.length - 48) ^ 1));
        Files.write(file, new byte[59]);
        assertThatThrownBy(() -> SnapshotFile.verify(file))
                .hasMessage(file + ": size: 59 (expected: >= 60 bytes of header and footer)");
    }

    @Test
    void aMissingFileIsNotACorruptOne() {
        assertThatThrownBy(() -> SnapshotFile.read(file, CLUSTER)).isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void aFailedWriteKeepsTheOldSnapshotAndLeavesNoTemporaryFile() throws IOException {
        SnapshotFile.write(file, SampleStateImages.small(), CLUSTER);
        assertThatThrownBy(() -> SnapshotFile.write(file, SampleStateImages.withEverything(), "half a pair: \uD83D"))
                .isInstanceOf(IllegalArgumentException.class);
        assertThat(SnapshotFile.read(file, CLUSTER)).isEqualTo(SampleStateImages.small());
        assertThat(directory.toFile().list()).containsExactly("snapshot.3_99");
    }

    @Test
    void deletesUnfinishedFiles() throws IOException {
        SnapshotFile.write(file, SampleStateImages.small(), CLUSTER);
        Files.write(directory.resolve("snapshot.3_120.unfinished"), new byte[10]);
        SnapshotFile.deleteUnfinished(directory);
        assertThat(directory.toFile().list()).containsExactly("snapshot.3_99");
    }

    @Test
    void fsyncsAnInstalledSnapshot() throws IOException {
        SnapshotFile.write(file, SampleStateImages.small(), CLUSTER);
        SnapshotFile.fsync(file);
        assertThatThrownBy(() -> SnapshotFile.fsync(directory.resolve("snapshot.9_9")))
                .isInstanceOf(NoSuchFileException.class);
    }

    @Test
    void addsOnlyAHeaderAndAFooterToTheRecords() throws IOException {
        ByteArrayOutputStream stream = new ByteArrayOutputStream();
        StateImageCodec.write(SampleStateImages.small(), CLUSTER, stream);
        assertThat(written(SampleStateImages.small())).hasSize(12 + stream.size() + 48);
    }

    private void damaged(byte[] bytes, int index, String message) throws IOException {
        byte[] damaged = bytes.clone();
        damaged[index] ^= 1;
        Files.write(file, damaged);
        assertThatThrownBy(() -> SnapshotFile.verify(file))
                .isInstanceOf(CorruptSnapshotException.class)
                .hasMessageStartingWith(file + ": " + message);
    }

    private byte[] written(StateImage image) throws IOException {
        SnapshotFile.write(file, image, CLUSTER);
        return Files.readAllBytes(file);
    }
}
