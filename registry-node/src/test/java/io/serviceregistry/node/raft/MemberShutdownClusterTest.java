package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.raft.storage.DurableLogIndexFile;
import io.serviceregistry.node.raft.storage.DurableLogIndexUpdater;
import io.serviceregistry.node.raft.storage.RaftPaths;
import io.serviceregistry.node.raft.storage.TermAndVoteFile;
import io.serviceregistry.node.raft.storage.TestSnapshots;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a Raft member shuts down cleanly, even after a failed start or during a write. */
class MemberShutdownClusterTest {
    @TempDir
    private Path directory;

    private RaftSettings settings;

    @BeforeEach
    void plan() {
        settings = new TestRaftGroupConfig(directory, 1).settings("n1", Duration.ofMillis(200), Duration.ofMillis(400));
    }

    @Test
    void releasesTheDirectoryLockAfterAFailedStart() throws IOException {
        Path group = settings.storageDir()
                .resolve(RaftPaths.groupUuid(settings.clusterId()).toString());
        TermAndVoteFile.write(Files.createDirectories(group.resolve("current")), 1, "");
        TestSnapshots.write(Files.createDirectories(group.resolve("sm")), 1, 10); // intact, but of another cluster
        TestRaftMember n1 = TestRaftMember.notStarted(settings);
        assertThatThrownBy(() -> n1.node().start()).hasStackTraceContaining(TestSnapshots.CLUSTER);
        n1.close();
        try (FileChannel lock = FileChannel.open(theOnly("in_use.lock"), StandardOpenOption.WRITE)) {
            assertThat(lock.tryLock()).as("Ratis' lock").isNotNull();
        }
    }

    private Path theOnly(String name) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(file -> file.endsWith(name)).findFirst().orElseThrow();
        }
    }

    @Test
    void aWriteInterruptedByShutdownIsNotADiskFailure() throws IOException {
        DurableLogIndexFile lowWater = DurableLogIndexFile.open(directory.resolve("mark"));
        RecordingFaultHandler faults = new RecordingFaultHandler();
        try (TestRaftMember n1 = new TestRaftMember(settings, List.of())) {
            await().atMost(Duration.ofSeconds(30)).until(n1::isReadyLeader);
            Thread.currentThread().interrupt();
            new DurableLogIndexUpdater(lowWater, n1.node().division(), faults).run();
            assertThat(Thread.interrupted()).as("the thread learns of the stop").isTrue();
        }
        assertThat(faults.faults()).isEmpty();
    }
}
