package io.serviceregistry.client.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.testkit.NodeProcesses;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kills nodes, suspends them and corrupts their files while snapshots are written, sent and installed, and while the log is purged. Each
 * node must recover without data loss: {@code AckedMeansDurable}, {@code SameDigestAtSameIndex}, {@code NoEarlyExpiry}. All tests share one
 * cluster, because filling it is the slowest step. {@code -Drounds=N} repeats each fault.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@LongForm
@Tag("soak")
class SnapshotFaultsClusterTest {
    /** Raft settings for a snapshot every few hundred registrations, and a log so short that a stopped node soon needs a snapshot. */
    private static final String FREQUENT_SNAPSHOTS = """
            raft:
              snapshot-entries: 500
              snapshot-size: 1MB
              preserved-log-entries: 100
              log-segment-size: 2MB
            """;

    /** Timeout for waits. Generous, because nodes are restarted many times on machines that may be busy. */
    private static final Duration SOAK_TIMEOUT = Duration.ofMinutes(3);

    private static final int ROUNDS = Integer.getInteger("rounds", 1);
    private static final int DISK_FAILED = 72;

    /** Maximum log size in bytes: well above 100 retained entries plus one snapshot interval, and far below the total that a run writes. */
    private static final long LOG_BOUND = 32L << 20;

    @TempDir
    private static Path directory;

    private NodeProcesses nodes;
    private ClusterObserver observer;
    private RegistryClient client;
    private RecordingWriteLoad load;

    @BeforeAll
    void startClusterWithAState() {
        nodes = NodeProcesses.started(3, directory, FREQUENT_SNAPSHOTS);
        observer = new ClusterObserver(nodes);
        client = RegistryClient.builder().addresses(nodes.addresses()).build();
        load = new RecordingWriteLoad(client);
        awaitReady();
        load.fill(1_500);
        load.start();
    }

    @AfterAll
    void stopCluster() {
        load.close();
        client.close();
        observer.close();
        nodes.close();
    }

    @AfterEach
    void assertClusterRecovered() {
        awaitReady();
        load.assertNothingLost();
        // The test polls Status constantly, even on nodes that are starting or failing. That must not cause unexpected
        // errors.
        assertThat(nodes.ids()).allSatisfy(id -> assertThat(nodes.log(id)).doesNotContain("Unexpected error in"));
        await().atMost(SOAK_TIMEOUT)
                .untilAsserted(() -> assertThat(observer.statusesAtOneIndex().stream()
                                .map(StatusResponse::getStateDigest)
                                .distinct())
                        .as("SameDigestAtSameIndex")
                        .hasSize(1));
        load.burst(); // triggers a snapshot, which purges the remaining old segments
        await().atMost(SOAK_TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.ids()).allSatisfy(this::assertStorageIsClean));
    }

    private void assertStorageIsClean(String id) {
        RaftStorageInspector files = files(id);
        assertThat(files.leftovers()).as("leftovers of " + id).isEmpty();
        assertThat(files.snapshots()).as("snapshots of " + id).hasSizeBetween(1, 3);
        assertThat(files.logBytes()).as("log of " + id).isLessThan(LOG_BOUND);
    }

    @Test
    void killedWhileItWritesASnapshot() {
        for (int round = 0; round < 2 * ROUNDS; round++) {
            String victim = round % 2 == 0 ? follower() : leader();
            load.startWriting();
            awaitMoment(() -> files(victim).isWriting());
            nodes.kill(victim);
            load.pause();
            restart(victim);
        }
    }

    @Test
    void killedRightAfterASnapshotAndWhileItsLogIsPurged() {
        for (int round = 0; round < ROUNDS; round++) {
            String victim = follower();
            long snapshot = files(victim).newestSnapshot();
            load.startWriting();
            awaitMoment(() -> files(victim).newestSnapshot() > snapshot);
            nodes.kill(victim);
            restart(victim);
            long first = files(victim).firstIndex();
            awaitMoment(() -> files(victim).firstIndex() > first);
            nodes.kill(victim);
            load.pause();
            restart(victim);
        }
    }

    @Test
    void killedWhileItInstallsASnapshot() {
        for (int round = 0; round < ROUNDS; round++) {
            String victim = follower();
            nodes.kill(victim);
            writeUntilLogIsPurged(victim);
            long own = files(victim).newestSnapshot();
            nodes.start(victim);
            awaitMoment(() -> files(victim).isReceiving());
            nodes.kill(victim);
            nodes.start(victim);
            awaitMoment(() -> files(victim).newestSnapshot() > own);
            nodes.kill(victim);
            restart(victim);
        }
    }

    @Test
    void theSenderIsKilledWhileItSendsASnapshot() {
        for (int round = 0; round < ROUNDS; round++) {
            String leader = leader();
            String victim = follower();
            nodes.kill(victim);
            writeUntilLogIsPurged(victim);
            nodes.start(victim);
            awaitMoment(() -> files(victim).isReceiving());
            int installs = installs(victim);
            nodes.kill(leader);
            restart(victim, leader);
            assertThat(installs(victim)).as("the next leader sends its own").isGreaterThan(installs);
        }
    }

    @Test
    void frozenInTheMiddleOfASnapshotUntilItNeedsOneAndThenAnother() {
        for (int round = 0; round < ROUNDS; round++) {
            String victim = follower();
            int installs = installs(victim);
            for (int install = 1; install <= 2; install++) {
                load.startWriting();
                awaitMoment(() -> files(victim).isWriting());
                nodes.process(victim).pause();
                load.pause();
                overflowReplicationBuffers();
                writeUntilLogIsPurged(victim);
                nodes.process(victim).resume();
                int expected = installs + install;
                awaitMoment(() -> installs(victim) >= expected);
            }
        }
    }

    /**
     * Ratis renames the old snapshot directory away and then the new one into place. This recreates the disk state of a crash in between.
     */
    @Test
    void stoppedBetweenTheTwoRenamesOfAnInstall() throws IOException {
        String victim = follower();
        nodes.kill(victim);
        Path group = files(victim).group();
        Path arrived = Files.createDirectories(group.resolve("tmp").resolve("snapshot-0f0e"));
        Files.write(arrived.resolve("snapshot.1_999999"), new byte[1_000]);
        Files.move(group.resolve("sm"), group.resolve("sm.tmp20260131_120000.000"));
        restart(victim);
    }

    /** Ratis purges segments from newest to oldest. This recreates the disk state of a crash during a purge. */
    @Test
    void stoppedInTheMiddleOfAPurge() throws IOException {
        String victim = follower();
        RaftStorageInspector files = files(victim);
        load.startWriting(); // large entries, so that the retained ones span many segments
        awaitMoment(() -> coveredInTheMiddle(files).isPresent());
        nodes.kill(victim);
        load.pause();
        Path covered = coveredInTheMiddle(files).orElseThrow();
        Files.delete(covered);
        restart(victim);
    }

    /** Returns the second log segment, if the newest snapshot covers it. */
    private static Optional<Path> coveredInTheMiddle(RaftStorageInspector files) {
        List<Path> segments = files.segments();
        return segments.size() > 3 && files.newestSnapshot() >= RaftStorageInspector.firstIndex(segments.get(2)) - 1
                ? Optional.of(segments.get(1))
                : Optional.empty();
    }

    @Test
    void damagedSnapshotIsNeitherInstalledNorRetained() {
        String victim = follower();
        nodes.kill(victim);
        writeUntilLogIsPurged(victim);
        String sender = leader();
        String intact = nodes.ids().stream()
                .filter(id -> !id.equals(victim) && !id.equals(sender))
                .findFirst()
                .orElseThrow();
        int installs = installs(victim);
        Set<Path> damaged = new TreeSet<>();
        // Otherwise this node could win an election, and send its snapshot first.
        nodes.process(intact).pause();
        try {
            nodes.start(victim);
            awaitMoment(() -> {
                // Corrupt every new snapshot too, because the sender may take another one and send that instead.
                files(sender).snapshots().stream().filter(damaged::add).forEach(SnapshotFaultsClusterTest::flip);
                return !nodes.isRunning(sender);
            });
        } finally {
            nodes.process(intact).resume();
        }
        assertThat(nodes.awaitExit(sender, SOAK_TIMEOUT))
                .as("the sender notices")
                .isEqualTo(DISK_FAILED);
        awaitReady(victim);
        assertThat(installs(victim)).as("it installs another node's snapshot").isGreaterThan(installs);
        restart(sender);
        assertThat(nodes.log(sender)).contains("The Raft storage is damaged: snapshot.");
    }

    private static void flip(Path file) {
        RaftStorageInspector.flipBit(file, size(file) / 2);
    }

    @Test
    void aDamagedLogIsRepaired() {
        String victim = follower();
        nodes.kill(victim);
        List<Path> segments = files(victim).segments();
        long lengthOfTheFirstEntry = 8;
        RaftStorageInspector.flipBit(segments.get(segments.size() - 1), lengthOfTheFirstEntry);

        restart(victim);

        assertThat(nodes.log(victim)).contains("The Raft storage is damaged");
    }

    /**
     * Writes more than can be in flight to a suspended node: 4 MiB in the stream's flow-control window, a 4 MiB append that waits for the
     * window, and the socket buffers. That data still reaches the node, so without more writes it would need no snapshot.
     */
    private void overflowReplicationBuffers() {
        for (int megabytes = 0; megabytes < 24; megabytes += 4) {
            load.burst();
        }
    }

    /** Writes until the other nodes have purged the log entries that the given node needs to catch up. */
    private void writeUntilLogIsPurged(String lagging) {
        List<String> others =
                nodes.ids().stream().filter(id -> !id.equals(lagging)).toList();
        long last = others.stream()
                .flatMap(id -> observer.status(id).stream())
                .mapToLong(status -> status.getHeader().getLogIndex())
                .max()
                .orElseThrow();
        await().atMost(SOAK_TIMEOUT).pollInterval(Duration.ofMillis(50)).untilAsserted(() -> {
            load.burst();
            assertThat(others)
                    .allSatisfy(id -> assertThat(files(id).firstIndex()).isGreaterThan(last));
        });
    }

    private void restart(String... ids) {
        for (String id : ids) {
            if (!nodes.isRunning(id)) {
                nodes.start(id);
            }
        }
        awaitReady(ids);
    }

    private void awaitReady(String... ids) {
        await().atMost(SOAK_TIMEOUT)
                .untilAsserted(() -> assertThat(ids.length == 0 ? nodes.ids() : List.of(ids))
                        .filteredOn(id -> observer.status(id)
                                .filter(StatusResponse::getReady)
                                .isEmpty())
                        .isEmpty());
    }

    private String leader() {
        return await().atMost(SOAK_TIMEOUT)
                .until(observer::leader, found -> found.isPresent())
                .orElseThrow();
    }

    private String follower() {
        String leader = leader();
        return nodes.ids().stream().filter(id -> !id.equals(leader)).findFirst().orElseThrow();
    }

    private RaftStorageInspector files(String id) {
        return new RaftStorageInspector(nodes.dataDirectory(id));
    }

    private int installs(String id) {
        return nodes.log(id).split("Installed a snapshot from the leader", -1).length - 1;
    }

    private static long size(Path file) {
        try {
            return Files.size(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Polls every millisecond for a condition that may hold only briefly. */
    private static void awaitMoment(Callable<Boolean> moment) {
        ConditionFactory closely =
                await().atMost(SOAK_TIMEOUT).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(1));
        closely.until(moment);
    }
}
