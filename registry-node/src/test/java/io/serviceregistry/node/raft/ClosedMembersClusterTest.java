package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.testkit.RecordingFaults;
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
class ClosedMembersClusterTest {
    @TempDir
    private Path directory;

    private RaftSettings settings;

    @BeforeEach
    void plan() {
        settings = new RaftMembers(directory, 1).settings("n1", Duration.ofMillis(200), Duration.ofMillis(400));
    }

    @Test
    void oneWhoseLogCannotBeOpenedGivesItsDirectoryBack() throws IOException {
        Path group = settings.storageDir()
                .resolve(RaftPaths.groupUuid(settings.clusterId()).toString());
        VoteFile.write(Files.createDirectories(group.resolve("current")), 1, "");
        Snapshots.write(Files.createDirectories(group.resolve("sm")), 1, 10); // intact, but of another cluster
        RaftMember n1 = RaftMember.notStarted(settings);
        assertThatThrownBy(() -> n1.node().start()).hasStackTraceContaining(Snapshots.CLUSTER);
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
    void aWriteThatTheStopInterruptsIsNoFailureOfTheDisk() throws IOException {
        LowWaterMark lowWater = LowWaterMark.open(directory.resolve("mark"));
        RecordingFaults faults = new RecordingFaults();
        try (RaftMember n1 = new RaftMember(settings, List.of())) {
            await().atMost(Duration.ofSeconds(30)).until(n1::leads);
            Thread.currentThread().interrupt();
            new MarkRaiser(lowWater, n1.node().division(), faults).run();
            assertThat(Thread.interrupted()).as("the thread learns of the stop").isTrue();
        }
        assertThat(faults.faults()).isEmpty();
    }
}
