package io.serviceregistry.node.codec.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.codec.CorruptSnapshotException;
import io.serviceregistry.node.codec.SampleStateImages;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupFileTest {
    private static final BackupMetadata ORIGIN =
            new BackupMetadata("cluster-1", "n2", "1.2.3", 1_700_000_000_000L, List.of("10.0.0.1:7701"));

    @TempDir
    Path directory;

    private Path file;

    @BeforeEach
    void nameTheFile() {
        file = directory.resolve("backup");
    }

    @Test
    void roundTrips() throws IOException {
        Files.write(file, written(SampleStateImages.withEverything()));
        assertThat(BackupFile.read(file))
                .isEqualTo(new BackupContents(
                        "cluster-1",
                        List.of("10.0.0.1:7701"),
                        1_700_000_000_000L,
                        false,
                        SampleStateImages.withEverything()));
    }

    @Test
    void roundTripsTheLargestInstance() throws IOException {
        StateImage image = SampleStateImages.withOnly(Fixtures.largest("orders"));

        Files.write(file, written(image));

        assertThat(Files.size(file)).isGreaterThan(128 << 10);
        assertThat(BackupFile.read(file).image()).isEqualTo(image);
    }

    @Test
    void detectsEveryFlippedBit() throws IOException {
        byte[] bytes = written(SampleStateImages.small());
        for (int bit = 0; bit < 8 * bytes.length; bit++) {
            assertCorrupt(flipped(bytes, bit), "bit " + bit);
        }
    }

    @Test
    void detectsFlippedBitsInALargerFile() throws IOException {
        byte[] bytes = written(SampleStateImages.withEverything());
        Random random = new Random(7);
        for (int i = 0; i < 500; i++) {
            int bit = random.nextInt(8 * bytes.length);
            assertCorrupt(flipped(bytes, bit), "bit " + bit);
        }
    }

    @Test
    void detectsTruncationAndTrailingBytes() throws IOException {
        byte[] bytes = written(SampleStateImages.small());
        for (int length = 0; length < bytes.length; length++) {
            assertCorrupt(Arrays.copyOf(bytes, length), "the first " + length + " bytes");
        }
        assertCorrupt(Arrays.copyOf(bytes, bytes.length + 1), "a byte too many");
    }

    private void assertCorrupt(byte[] bytes, String what) throws IOException {
        Files.write(file, bytes);
        assertThatThrownBy(() -> BackupFile.read(file)).as(what).isInstanceOf(CorruptSnapshotException.class);
    }

    private static byte[] flipped(byte[] bytes, int bit) {
        byte[] damaged = bytes.clone();
        damaged[bit / 8] ^= (byte) (1 << bit % 8);
        return damaged;
    }

    private static byte[] written(StateImage image) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BackupFile.write(new CatalogView(image), ORIGIN, out);
        return out.toByteArray();
    }
}
