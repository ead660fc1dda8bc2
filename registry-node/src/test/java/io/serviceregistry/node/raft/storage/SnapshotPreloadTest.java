package io.serviceregistry.node.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.codec.CorruptSnapshotException;
import io.serviceregistry.node.core.state.StateImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotPreloadTest {
    @TempDir
    Path storage;

    private Path snapshots;

    @BeforeEach
    void createDirectory() throws IOException {
        snapshots = Files.createDirectories(storage.resolve(RaftPaths.groupUuid(TestSnapshots.CLUSTER) + "/sm"));
    }

    @Test
    void theNewestSnapshotIsNotReadAgainForItsFirstUse() throws IOException {
        TestSnapshots.write(snapshots, 1, 5);
        Path newest = TestSnapshots.write(snapshots, 1, 9);
        SnapshotPreload preload = preload();
        FileTime modified = Files.getLastModifiedTime(newest);
        TestSnapshots.flip(newest, 300);
        Files.setLastModifiedTime(newest, modified);

        assertThat(preload.isIntact(newest)).isTrue();
        assertThat(index(preload, newest)).isEqualTo(9);
        assertThatThrownBy(() -> index(preload, newest)).isInstanceOf(CorruptSnapshotException.class);
    }

    @Test
    void anotherSnapshotIsReadFromItsFile() throws IOException {
        Path older = TestSnapshots.write(snapshots, 1, 5);
        TestSnapshots.write(snapshots, 1, 9);

        assertThat(index(preload(), older)).isEqualTo(5);
    }

    @Test
    void aFileThatWasReplacedIsReadAgain() throws IOException {
        Path newest = TestSnapshots.write(snapshots, 1, 9);
        SnapshotPreload preload = preload();
        Files.move(TestSnapshots.write(snapshots, 1, 5), newest, StandardCopyOption.REPLACE_EXISTING);

        assertThat(index(preload, newest)).isEqualTo(5);
    }

    @Test
    void aDamagedSnapshotFailsOnlyIfItIsRequested() throws IOException {
        Path older = TestSnapshots.write(snapshots, 1, 5);
        Path damaged = TestSnapshots.write(snapshots, 1, 9);
        TestSnapshots.flip(damaged, 300);

        assertThat(preload().isIntact(damaged)).isFalse();
        assertThat(preload().isIntact(older)).isTrue();
        assertThat(index(preload(), older)).isEqualTo(5);
        assertThatThrownBy(() -> index(preload(), damaged)).isInstanceOf(CorruptSnapshotException.class);
    }

    private SnapshotPreload preload() {
        return SnapshotPreload.start(storage, TestSnapshots.CLUSTER, Runnable::run);
    }

    private static long index(SnapshotPreload preload, Path file) throws IOException {
        return preload.readState(file, TestSnapshots.CLUSTER, StateImage.empty())
                .image()
                .logIndex();
    }
}
