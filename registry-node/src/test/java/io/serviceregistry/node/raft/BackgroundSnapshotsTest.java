package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.raft.storage.SnapshotDirectory;
import io.serviceregistry.node.raft.storage.SnapshotInstaller;
import io.serviceregistry.node.raft.storage.TestSnapshots;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualStateVerifier;
import io.serviceregistry.node.testkit.StateMachineDriver;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackgroundSnapshotsTest {
    private static final int THRESHOLD = 100;
    private static final int COMMANDS = 10_000;

    @TempDir
    Path root;

    private final ManualClock clock = new ManualClock();
    private final Queue<Runnable> writer = new ArrayDeque<>();
    private final List<FaultKind> faults = new ArrayList<>();
    private final List<Long> durable = new ArrayList<>();
    private BackgroundSnapshots snapshots;
    private SnapshotDirectory directory;
    private Path files;
    private long index;
    private long preservedEntries = 100;
    private Duration perClockReading = Duration.ZERO;

    @BeforeEach
    void start() throws IOException {
        directory = new SnapshotDirectory(file -> snapshots.onSend(file));
        files = Files.createDirectories(root.resolve("sm"));
        directory.open(files);
        snapshots = every(THRESHOLD);
    }

    private BackgroundSnapshots every(int entries) {
        BackgroundSnapshots made = new BackgroundSnapshots(
                settings(entries),
                ManualStateVerifier.alwaysVerified(),
                new SlowClock(),
                writer::add,
                (kind, what, cause) -> faults.add(kind),
                this::noteDurable);
        made.start(directory, new SnapshotInstaller(root, files, root.resolve("tmp")));
        return made;
    }

    /** A clock that advances on every reading, to simulate a slow snapshot write. */
    private final class SlowClock implements Clock {
        @Override
        public long monotonicNanos() {
            clock.advance(perClockReading);
            return clock.monotonicNanos();
        }

        @Override
        public long wallMillis() {
            return clock.wallMillis();
        }
    }

    private void noteDurable() {
        durable.add(snapshots.durableIndex());
    }

    @Test
    void writesASnapshotWhenDue() {
        apply(THRESHOLD - 1);
        assertThat(writer).isEmpty();
        apply(1);
        assertThat(snapshots.durableIndex()).isEqualTo(-1);
        write();
        assertThat(snapshots.durableIndex()).isEqualTo(THRESHOLD);
        assertThat(latest()).isEqualTo(THRESHOLD);
    }

    @Test
    void theCommandCountTriggersASnapshot() {
        clock.advance(BackgroundSnapshots.MIN_PAUSE);
        applyBatch(COMMANDS - 1);
        assertThat(writer).isEmpty();
        applyBatch(1);
        write();
        assertThat(durable).containsExactly(2L);
    }

    @Test
    void commandsReplayedAtStartupTriggerNoSnapshot() {
        applyBatch(COMMANDS);
        assertThat(writer).isEmpty();
    }

    @Test
    void commandsTriggerNoSnapshotSoonAfterASlowWrite() {
        clock.advance(BackgroundSnapshots.MIN_PAUSE);
        applyBatch(COMMANDS);
        perClockReading = Duration.ofSeconds(1);
        write();
        perClockReading = Duration.ZERO;

        clock.advance(BackgroundSnapshots.MIN_PAUSE);
        applyBatch(100 * COMMANDS);
        assertThat(writer).isEmpty();
        clock.advance(Duration.ofSeconds(BackgroundSnapshots.PAUSE_PER_WRITE_TIME));
        applyBatch(0);
        assertThat(writer).hasSize(1);
    }

    @Test
    void reportsTheTimeAndWriteDurationOfTheNewestSnapshot() {
        StateImage image = StateMachineDriver.started().image();
        assertThat(snapshots.durableTimeMillis()).as("none yet").isZero();
        snapshots.onRestored(TermIndex.valueOf(1, image.logIndex()), image, 0);
        assertThat(snapshots.durableTimeMillis()).isEqualTo(image.timeMillis()).isPositive();
        assertThat(snapshots.lastWriteNanos()).as("not by this process").isZero();
    }

    @Test
    void writesOneSnapshotAtATime() {
        apply(3 * THRESHOLD);
        assertThat(writer).as("one at a time").hasSize(1);
        write();
        apply(1);
        write();
        assertThat(durable).containsExactly((long) THRESHOLD, 3L * THRESHOLD + 1);
    }

    @Test
    void retainsOnlyTheNewestSnapshots() {
        for (int i = 0; i < 6; i++) {
            apply(THRESHOLD);
            write();
        }
        assertThat(files.toFile().list())
                .containsExactlyInAnyOrder("snapshot.1_400", "snapshot.1_500", "snapshot.1_600");
    }

    @Test
    void deletesAPartialTransferOfAnOlderSnapshot() throws IOException {
        Path broken = Files.createDirectories(root.resolve("tmp").resolve("snapshot-77"));
        Files.write(broken.resolve("snapshot.1_40"), new byte[100]);
        apply(THRESHOLD);
        assertThat(broken).exists();
        write();
        assertThat(broken).doesNotExist();
    }

    /** The snapshot index must never decrease, or Ratis closes the member. */
    @Test
    void anInstallCancelsAQueuedSnapshot() throws IOException {
        apply(THRESHOLD);
        install(5_000);
        write();
        assertThat(snapshots.durableIndex()).isEqualTo(5_000);
        assertThat(latest()).isEqualTo(5_000);
        assertThat(faults).isEmpty();
        assertThat(durable).isEmpty();
    }

    @Test
    void theIndexNeverDecreasesIfAnInstallOverlapsAWrite() {
        apply(THRESHOLD);
        snapshots.onRestored(TermIndex.valueOf(1, 5_000), StateImage.empty(), 0);
        write();
        assertThat(snapshots.durableIndex()).isEqualTo(5_000);
    }

    @Test
    void aFailedWriteIsFatal() throws IOException {
        apply(THRESHOLD);
        Files.delete(files);
        write();
        assertThat(faults).containsExactly(FaultKind.DISK_FAILED);
    }

    @Test
    void aDirectoryRemovedByAnInstallIsNotFatal() throws IOException {
        apply(THRESHOLD);
        Runnable task = writer.remove();
        Files.delete(files);
        snapshots.suspend();
        task.run();
        assertThat(faults).isEmpty();
    }

    @Test
    void startsNoSnapshotDuringAnInstall() throws IOException {
        snapshots.suspend();
        apply(THRESHOLD);
        assertThat(writer).isEmpty();
        install(5_000);
        index = 5_000;
        apply(THRESHOLD);
        write();
        assertThat(latest()).isEqualTo(5_000 + THRESHOLD);
    }

    @Test
    void aDamagedSnapshotIsNoticedWhenItIsSent() throws IOException {
        apply(THRESHOLD);
        write();
        send();
        assertThat(faults).isEmpty();

        TestSnapshots.flip(files.resolve("snapshot.1_100"), 300);
        send();
        assertThat(faults).as("not for each chunk").isEmpty();
        clock.advance(Duration.ofSeconds(10));
        send();
        assertThat(faults).containsExactly(FaultKind.DISK_FAILED);
    }

    @Test
    void aSnapshotReplacedDuringItsTransferIsNotFatal() throws IOException {
        apply(THRESHOLD);
        write();
        Path older = files.resolve("snapshot.1_100");
        apply(THRESHOLD);
        write();
        Files.delete(older);
        snapshots.onSend(older);
        write();
        assertThat(faults).isEmpty();
    }

    @Test
    void aMissingNewestSnapshotIsFatalWhenItIsSent() throws IOException {
        apply(THRESHOLD);
        write();
        Files.delete(files.resolve("snapshot.1_100"));
        send();
        assertThat(faults).containsExactly(FaultKind.DISK_FAILED);
    }

    @Test
    void writesASnapshotAtShutdown() {
        snapshots = every(100 * BackgroundSnapshots.MIN_ENTRIES_AT_STOP);
        apply(BackgroundSnapshots.MIN_ENTRIES_AT_STOP);
        CompletableFuture<Void> written = snapshots.beforeStop(Duration.ofSeconds(5));
        assertThat(written).isNotDone();
        apply(1);
        write();
        assertThat(written).isCompleted();
        assertThat(latest()).isEqualTo(BackgroundSnapshots.MIN_ENTRIES_AT_STOP + 1);
    }

    @Test
    void skipsTheShutdownSnapshotAfterFewEntries() {
        snapshots = every(100 * BackgroundSnapshots.MIN_ENTRIES_AT_STOP);
        apply(BackgroundSnapshots.MIN_ENTRIES_AT_STOP - 1);
        assertThat(snapshots.beforeStop(Duration.ofSeconds(5))).isCompleted();
        apply(1);
        assertThat(writer).isEmpty();
    }

    @Test
    void aLargerLoadedStateNeedsMoreEntriesForAnEarlySnapshot() {
        snapshots = every(COMMANDS);
        snapshots.onRestored(TermIndex.valueOf(1, 0), StateImage.empty(), 512_000);
        clock.advance(BackgroundSnapshots.MIN_PAUSE);
        apply(1_000);
        write();
        assertThat(durable).containsExactly(1_000L);
    }

    @Test
    void anEarlySnapshotWaitsForABacklogAndForATransfer() {
        snapshots = every(COMMANDS);
        clock.advance(BackgroundSnapshots.MIN_PAUSE);
        snapshots.onBacklog();
        apply(600);
        clock.advance(BackgroundSnapshots.MIN_PAUSE);
        apply(1);
        write();

        send();
        snapshots.onBacklog();
        clock.advance(EarlySnapshotPolicy.PAUSE_AFTER_TRANSFER.minusMillis(1));
        apply(600);
        clock.advance(Duration.ofMillis(1));
        apply(1);
        write();
        assertThat(durable).containsExactly(601L, 1_202L);
    }

    @Test
    void frequentSnapshotsAreRetainedAcrossThePreservedLog() {
        preservedEntries = 1_000;
        snapshots = every(THRESHOLD);
        for (int i = 0; i < 15; i++) {
            apply(THRESHOLD);
            write();
        }
        assertThat(files.toFile().list())
                .containsExactlyInAnyOrder("snapshot.1_700", "snapshot.1_1200", "snapshot.1_1500");
    }

    private void apply(int entries) {
        for (int i = 0; i < entries; i++) {
            snapshots.onApplied(TestSnapshots.image(1, ++index), 1, 10);
        }
    }

    private void applyBatch(int commands) {
        snapshots.onApplied(TestSnapshots.image(1, ++index), commands, 10);
    }

    private void write() {
        while (!writer.isEmpty()) {
            writer.remove().run();
        }
    }

    private void send() {
        SnapshotInfo latest = Objects.requireNonNull(directory.getLatestSnapshot());
        latest.getFiles();
        latest.getFiles();
        write();
    }

    private void install(long at) throws IOException {
        snapshots.suspend();
        Files.move(files, root.resolve("sm.tmp"));
        TestSnapshots.receive(files, 1, at);
        directory.reload();
        snapshots.onRestored(TermIndex.valueOf(1, at), StateImage.empty(), 0);
    }

    private long latest() {
        SnapshotInfo latest = Objects.requireNonNull(directory.getLatestSnapshot());
        return latest.getIndex();
    }

    private RaftSettings settings(int entries) {
        return new RaftSettings(
                TestSnapshots.CLUSTER,
                "n1",
                List.of(TestRaftGroupConfig.member("n1", "127.0.0.1:7601")),
                false,
                "127.0.0.1",
                root,
                Duration.ofMillis(500),
                Duration.ofSeconds(1),
                Duration.ofSeconds(2),
                entries,
                COMMANDS,
                1 << 30,
                Duration.ofHours(1),
                preservedEntries,
                2 << 20);
    }
}
