package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.raft.storage.TestSnapshots;
import io.serviceregistry.node.storage.file.StorageRepairRecorder.Kind;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Follower n1 has uncommitted entries of a deposed leader, one of which removes n3. The test acts as the next leader, which has committed
 * other entries in their place, and sends a snapshot at index 60.
 */
class SnapshotOverConflictingLogClusterTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration NEVER = Duration.ofHours(1);
    private static final long DEPOSED_TERM = 2;
    private static final long TERM = 7;
    private static final long REMOVAL = 50;
    private static final long SNAPSHOT = 60;

    @TempDir
    private Path directory;

    private TestRaftGroupConfig group;
    private FakeRaftMembers leader;
    private TestRaftMember follower;

    @BeforeEach
    void start() {
        group = new TestRaftGroupConfig(directory, 3);
        leader = new FakeRaftMembers(group, "n1");
        startFollower();
    }

    @AfterEach
    void stop() throws InterruptedException {
        leader.close();
        follower.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {SNAPSHOT - 1, SNAPSHOT, SNAPSHOT + 10})
    void aRestartDoesNotRestoreAMembershipThatWasNeverCommitted(long lastUncommitted) throws IOException {
        appendUncommittedEntries(lastUncommitted);
        installSnapshot();
        assertThat(appendAfter(SNAPSHOT)).isEqualTo(AppendResult.SUCCESS);

        follower.close();
        startFollower();

        assertThat(voters()).containsExactly("n1", "n2", "n3");
        assertThat(appendAfter(SNAPSHOT + 1)).isEqualTo(AppendResult.SUCCESS);
        assertThat(follower.faults()).isEmpty();
        assertThat(follower.node().repairs().count(Kind.LOG)).isZero();
    }

    /** As a leader, the node would send them to other members as committed entries. */
    @Test
    void theLogRetainsNoEntriesThatTheSnapshotHasReplaced() throws IOException {
        appendUncommittedEntries(SNAPSHOT + 10);
        installSnapshot();

        assertThat(appendAfter(SNAPSHOT)).isEqualTo(AppendResult.SUCCESS);

        assertThat(follower.node().division().getRaftLog().getStartIndex()).isEqualTo(SNAPSHOT + 1);
    }

    @Test
    void entriesThatContinueTheSnapshotAreKept() throws IOException {
        appendUncommittedEntries(SNAPSHOT + 10);
        assertThat(leader.install(TestSnapshots.inOneChunk(directory, DEPOSED_TERM, SNAPSHOT)
                        .setLeaderTerm(TERM)))
                .succeedsWithin(LONG);

        assertThat(follower.node().division().getRaftLog().getNextIndex()).isEqualTo(SNAPSHOT + 11);
    }

    private void startFollower() {
        follower = new TestRaftMember(group.settings("n1", NEVER, NEVER.multipliedBy(2)), RatisNode.guards("n1"));
    }

    private void appendUncommittedEntries(long last) {
        AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(DEPOSED_TERM)
                .setLeaderCommit(-1)
                .addEntries(group.configuration(DEPOSED_TERM, 0, "n1", "n2", "n3"));
        LongStream.rangeClosed(1, last)
                .mapToObj(index -> index == REMOVAL
                        ? group.configuration(DEPOSED_TERM, index, "n1", "n2")
                        : entry(DEPOSED_TERM, index))
                .forEach(request::addEntries);
        assertThat(send(request)).isEqualTo(AppendResult.SUCCESS);
        assertThat(voters()).containsExactly("n1", "n2");
    }

    private void installSnapshot() throws IOException {
        assertThat(leader.install(TestSnapshots.inOneChunk(directory, TERM, SNAPSHOT)
                        .setLastRaftConfigurationLogEntryProto(group.configuration(TERM, 45, "n1", "n2", "n3"))))
                .succeedsWithin(LONG);
        await().atMost(LONG).until(() -> follower.consensus().appliedIndex() == SNAPSHOT);
    }

    private AppendResult appendAfter(long index) {
        return send(AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(TERM)
                .setLeaderCommit(index)
                .setPreviousLog(TermIndex.valueOf(TERM, index).toProto())
                .addEntries(entry(TERM, index + 1)));
    }

    private AppendResult send(AppendEntriesRequestProto.Builder request) {
        var reply = leader.append(request);
        assertThat(reply).succeedsWithin(LONG);
        return reply.thenApply(AppendEntriesReplyProto::getResult).join();
    }

    private static LogEntryProto entry(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setMetadataEntry(MetadataProto.newBuilder().setCommitIndex(-1))
                .build();
    }

    private List<String> voters() {
        return follower.node().members().stream().map(ClusterMember::id).toList();
    }
}
