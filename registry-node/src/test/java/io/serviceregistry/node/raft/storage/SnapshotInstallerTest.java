package io.serviceregistry.node.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a crash at any step of a snapshot installation leaves either the old snapshots or the new one, and no stray files. */
class SnapshotInstallerTest {
    @TempDir
    Path root;

    private Path snapshots;
    private Path received;
    private SnapshotInstaller install;

    @BeforeEach
    void aNodeWithASnapshot() throws IOException {
        snapshots = Files.createDirectories(root.resolve("sm"));
        received = root.resolve("tmp");
        install = new SnapshotInstaller(root, snapshots, received);
        TestSnapshots.write(snapshots, 1, 10);
    }

    @Test
    void nothingToRecoverChangesNothing() throws IOException {
        install.recover();
        assertThat(root.toFile().list()).containsExactly("sm");
        assertThat(snapshots.toFile().list()).containsExactly("snapshot.1_10");
    }

    @Test
    void recoversFromACrashDuringTheTransfer() throws IOException {
        Path arriving = Files.createDirectories(received.resolve("snapshot-77"));
        Files.write(arriving.resolve("snapshot.1_50"), new byte[100]);
        install.recover();
        assertThat(received).isEmptyDirectory();
        assertThat(snapshots.toFile().list()).containsExactly("snapshot.1_10");
    }

    @Test
    void recoversFromACrashBetweenTheRenames() throws IOException {
        TestSnapshots.receive(received.resolve("snapshot-77"), 1, 50);
        Files.move(snapshots, root.resolve("sm.tmp20260131_120000.000"));
        install.recover();
        assertThat(received).isEmptyDirectory();
        assertThat(root.toFile().list()).containsExactlyInAnyOrder("sm", "tmp");
        assertThat(snapshots.toFile().list()).containsExactly("snapshot.1_10");
    }

    @Test
    void recoversFromACrashBeforeOldSnapshotsAreDeleted() throws IOException {
        Path arrived = received.resolve("snapshot-77");
        TestSnapshots.receive(arrived, 1, 50);
        Files.move(snapshots, root.resolve("sm.tmp20260131_120000.000"));
        Files.move(arrived, snapshots);
        install.recover();
        assertThat(root.toFile().list()).containsExactlyInAnyOrder("sm", "tmp");
        assertThat(snapshots.toFile().list()).contains("snapshot.1_50");
    }

    @Test
    void acceptsACompleteSnapshotAndDeletesPartialOnes() throws IOException {
        Files.createDirectories(received.resolve("snapshot-76"));
        Files.write(received.resolve("snapshot-76").resolve("snapshot.1_40"), new byte[100]);
        Path arrived = TestSnapshots.receive(received.resolve("snapshot-77"), 1, 50);
        install.verify();
        assertThat(received.toFile().list()).containsExactly("snapshot-77");
        assertThat(arrived).exists();
    }

    @Test
    void rejectsASnapshotWithAnyFlippedBit() throws IOException {
        Path arrived = TestSnapshots.receive(received.resolve("snapshot-77"), 1, 50);
        int bits = 8 * (int) Files.size(arrived);
        for (int bit = 0; bit < bits; bit++) {
            TestSnapshots.receive(received.resolve("snapshot-77"), 1, 50);
            TestSnapshots.flip(arrived, bit);
            assertThatThrownBy(() -> install.verify())
                    .as("bit %s", bit)
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("failed to verify a received snapshot");
            assertThat(received).isEmptyDirectory();
        }
        assertThat(snapshots.toFile().list()).containsExactly("snapshot.1_10");
    }

    @Test
    void failsWithoutACompleteSnapshot() throws IOException {
        assertThatThrownBy(() -> install.verify()).isInstanceOf(IOException.class);
        Files.createDirectories(received.resolve("snapshot-77"));
        Files.write(received.resolve("snapshot-77").resolve("snapshot.1_50"), new byte[100]);
        assertThatThrownBy(() -> install.verify())
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no snapshot has arrived");
    }

    @Test
    void aNewerLocalSnapshotDeletesAbortedTransfers() throws IOException {
        Path broken = Files.createDirectories(received.resolve("snapshot-76"));
        Files.write(broken.resolve("snapshot.1_40"), new byte[100]);
        Path arriving = Files.createDirectories(received.resolve("snapshot-77"));
        Files.write(arriving.resolve("snapshot.1_50"), new byte[100]);
        TestSnapshots.receive(received.resolve("snapshot-78"), 1, 30);
        install.deleteObsolete(39);
        assertThat(received.toFile().list()).hasSize(3);
        install.deleteObsolete(40);
        assertThat(received.toFile().list()).containsExactlyInAnyOrder("snapshot-77", "snapshot-78");
        install.deleteObsolete(50);
        assertThat(received.toFile().list()).as("whole").containsExactly("snapshot-78");
        install.discardReceived();
        assertThat(received).isEmptyDirectory();
    }
}
