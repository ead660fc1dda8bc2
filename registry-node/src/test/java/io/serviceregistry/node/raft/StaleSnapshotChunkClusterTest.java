package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.raft.storage.TestSnapshots;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a delayed snapshot chunk that reaches n1 after the cluster has grown to three members. The leader is a fake. */
class StaleSnapshotChunkClusterTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration NEVER = Duration.ofHours(1);
    private static final long TERM = 7;

    @TempDir
    private Path directory;

    private TestRaftGroupConfig group;
    private FakeRaftMembers leader;
    private TestRaftMember follower;

    @BeforeEach
    void start() {
        group = new TestRaftGroupConfig(directory, 3);
        leader = new FakeRaftMembers(group, "n1");
        follower = new TestRaftMember(group.settings("n1", NEVER, NEVER.multipliedBy(2)), RatisNode.guards("n1"));
    }

    @AfterEach
    void stop() throws InterruptedException {
        leader.close();
        follower.close();
    }

    @Test
    void aDeposedLeaderChangesNoMembers() throws IOException {
        append(List.of());

        install(TERM - 1, members(1, 0));

        assertThat(follower.node().members()).hasSize(3);
    }

    @Test
    void aStaleChunkDoesNotRevertALaterMembershipChange() throws IOException {
        append(List.of(members(2, 0), members(3, 1)));

        install(TERM, members(2, 0));

        assertThat(follower.node().members()).hasSize(3);
    }

    @Test
    void aChunkOfALaterLeaderSetsTheMembership() throws IOException {
        append(List.of(members(2, 0), members(3, 1)));

        install(TERM + 1, members(2, 0));

        assertThat(follower.node().members()).hasSize(2);
    }

    private void append(List<LogEntryProto> entries) {
        assertThat(leader.append(AppendEntriesRequestProto.newBuilder()
                        .setLeaderTerm(TERM)
                        .setLeaderCommit(-1)
                        .addAllEntries(entries)))
                .succeedsWithin(LONG);
    }

    private void install(long term, LogEntryProto members) throws IOException {
        assertThat(leader.install(
                        TestSnapshots.inOneChunk(directory, term, 50).setLastRaftConfigurationLogEntryProto(members)))
                .succeedsWithin(LONG);
    }

    private LogEntryProto members(int count, long index) {
        RaftConfigurationProto.Builder members = RaftConfigurationProto.newBuilder();
        RaftPeerMapper.of(group.all().subList(0, count)).forEach(peer -> members.addPeers(peer.getRaftPeerProto()));
        return LogEntryProto.newBuilder()
                .setTerm(TERM)
                .setIndex(index)
                .setConfigurationEntry(members)
                .build();
    }
}
