package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.raft.workaround.SnapshotTransfer;
import io.serviceregistry.node.testkit.Concurrently;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.testkit.LinkConditions;
import io.serviceregistry.testkit.TcpProxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The only voter n1 adds n2, which it reaches over a slow link. */
class SlowLinkClusterTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(2);
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);
    private static final int INSTANCE_BYTES = 100_000;
    private static final long NO_SNAPSHOT = 100_000;

    @TempDir
    private Path directory;

    private final List<TestRaftMember> running = new ArrayList<>();
    private TestRaftGroupConfig group;
    private TestRaftMember leader;

    @AfterEach
    void stop() {
        Concurrently.forEach(running, TestRaftMember::close);
    }

    @Test
    void aSnapshotArrivesAlthoughNoConnectionLastsLongEnough() throws IOException {
        startLeaderWithSnapshotOf(10);

        TestRaftMember follower = addOver(LinkConditions.throttled(1_000_000, 400_000), 10);

        assertThat(follower.node().snapshotIndex()).isEqualTo(leader.node().snapshotIndex());
    }

    /** Newer snapshots can replace the file of a slow transfer. */
    @Test
    void aTransferSurvivesTheDeletionOfItsFile() throws IOException {
        startLeaderWithSnapshotOf(15);
        long sent = leader.node().snapshotIndex();
        Path file = group.groupDirectory("n1")
                .resolve("sm/snapshot." + leader.consensus().term() + '_' + sent);
        Path received = group.groupDirectory("n2").resolve("tmp");
        var deleted = leader.background().submit(() -> {
            await().atMost(MAX_WAIT).untilAsserted(() -> assertThat(received).exists());
            return Files.deleteIfExists(file);
        });

        TestRaftMember follower = addOver(LinkConditions.throttled(1_000_000, Long.MAX_VALUE), 15);

        assertThat(deleted).succeedsWithin(MAX_WAIT).isEqualTo(true);
        assertThat(follower.node().snapshotIndex()).isEqualTo(sent);
    }

    /** The transfer takes about 15 s. */
    @Test
    @LongForm
    void aSnapshotThatMakesProgressDoesNotTimeOut() throws IOException {
        startLeaderWithSnapshotOf(10);
        long progress = leader.node().memberStatus().progress();

        TestRaftMember follower = addOver(LinkConditions.throttled(70_000, Long.MAX_VALUE), 10);

        assertThat(follower.node().snapshotIndex()).isEqualTo(leader.node().snapshotIndex());
        assertThat(leader.node().memberStatus().progress() - progress)
                .as("the watchdog sees the chunks as progress")
                .isGreaterThan(5 * INSTANCE_BYTES / SnapshotTransfer.CHUNK_BYTES);
    }

    /** A batch of 4 MB would take 10 s. */
    @Test
    @LongForm
    void aLongLogThatMakesProgressDoesNotTimeOut() throws IOException {
        startLeader(100, NO_SNAPSHOT);

        addOver(LinkConditions.throttled(400_000, Long.MAX_VALUE), 100);
    }

    private void startLeaderWithSnapshotOf(int instances) {
        startLeader(instances, instances);
        await().atMost(MAX_WAIT)
                .untilAsserted(() -> assertThat(leader.node().snapshotIndex()).isGreaterThanOrEqualTo(instances));
    }

    private void startLeader(int instances, long snapshotEntries) {
        group = new TestRaftGroupConfig(directory, 2);
        leader = start("n1", group.all().subList(0, 1), snapshotEntries);
        leader.becomeLeader();
        for (int i = 1; i <= instances; i++) {
            String value = i + "x".repeat(INSTANCE_BYTES);
            assertThat(leader.propose(Fixtures.register(
                            Fixtures.spec("payments/p" + i).withMetadata(Fixtures.metadata("filler", value)))))
                    .succeedsWithin(MAX_WAIT);
        }
    }

    private TestRaftMember addOver(LinkConditions conditions, int instances) throws IOException {
        try (TcpProxy link = TcpProxy.to(TestRaftGroupConfig.socket(group.address("n2")), conditions)) {
            TestRaftMember follower = start("n2", List.of(), NO_SNAPSHOT);
            leader.updateAddress("n2", link.hostAndPort());
            var unused = leader.node().changeVoters(group.all().subList(0, 1), group.all());
            await().atMost(MAX_WAIT)
                    .untilAsserted(() -> assertThat(follower.hasInstance("payments/p" + instances))
                            .isTrue());
            assertThat(leader.node().replacedStreams()).isZero();
            return follower;
        }
    }

    private TestRaftMember start(String id, List<ClusterMember> voters, long snapshotEntries) {
        RaftSettings settings = group.settings(id, ELECTION_TIMEOUT, ELECTION_TIMEOUT.multipliedBy(2), snapshotEntries);
        TestRaftMember member = new TestRaftMember(settings, voters, RatisNode.guards(id));
        running.add(member);
        return member;
    }
}
