package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.raft.storage.TestSnapshots;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follower n1 has the voters n1, n2 and n3. The test acts as a leader that has removed n3, and sends a snapshot at index 50. */
class MembersAfterSnapshotClusterTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration NEVER = Duration.ofHours(1);
    private static final long TERM = 7;
    private static final long SNAPSHOT = 50;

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

    @Test
    void theNextEntryAndARestartKeepTheMembersOfTheSnapshot() throws IOException {
        install(snapshot(60));

        appendAfterSnapshot(LogEntryProto.newBuilder()
                .setTerm(TERM)
                .setIndex(SNAPSHOT + 1)
                .setMetadataEntry(MetadataProto.getDefaultInstance())
                .build());

        assertThat(voters()).containsExactly("n1", "n2");
        follower.close();
        startFollower();
        assertThat(voters()).containsExactly("n1", "n2");
    }

    @Test
    void aMembershipChangeInTheLogTakesEffectAndOutlastsASecondCopyOfTheSnapshot() throws IOException {
        install(snapshot(60));

        appendAfterSnapshot(group.configuration(TERM, SNAPSHOT + 1, "n1", "n3"));
        assertThat(voters()).containsExactly("n1", "n3");

        install(snapshot(60));
        assertThat(voters()).containsExactly("n1", "n3");
    }

    @Test
    void anIncompleteSnapshotChangesNoMembers() throws IOException {
        InstallSnapshotRequestProto.Builder firstChunk = snapshot(40);
        firstChunk.getSnapshotChunkBuilder().setDone(false);

        install(firstChunk);

        assertThat(voters()).containsExactly("n1", "n2", "n3");
    }

    @Test
    void aCrashBeforeTheMembershipIsWrittenKeepsTheMembersOfTheSnapshot() throws IOException {
        install(snapshot(40));
        follower.close();
        Files.write(
                group.groupDirectory("n1").resolve("current/raft-meta.conf"),
                group.configuration(1, 0, "n1", "n2", "n3").toByteArray());

        startFollower();

        assertThat(voters()).containsExactly("n1", "n2");
    }

    private void startFollower() {
        follower = new TestRaftMember(group.settings("n1", NEVER, NEVER.multipliedBy(2)), RatisNode.guards("n1"));
    }

    private InstallSnapshotRequestProto.Builder snapshot(long configurationIndex) throws IOException {
        return TestSnapshots.inOneChunk(directory, TERM, SNAPSHOT)
                .setLastRaftConfigurationLogEntryProto(group.configuration(TERM, configurationIndex, "n1", "n2"));
    }

    private void install(InstallSnapshotRequestProto.Builder chunk) {
        assertThat(leader.install(chunk)).succeedsWithin(LONG);
    }

    private void appendAfterSnapshot(LogEntryProto entry) {
        assertThat(leader.append(AppendEntriesRequestProto.newBuilder()
                        .setLeaderTerm(TERM)
                        .setLeaderCommit(SNAPSHOT)
                        .setPreviousLog(TermIndex.valueOf(TERM, SNAPSHOT).toProto())
                        .addEntries(entry)))
                .succeedsWithin(LONG)
                .extracting(AppendEntriesReplyProto::getResult)
                .isEqualTo(AppendResult.SUCCESS);
    }

    private List<String> voters() {
        return follower.node().members().stream().map(ClusterMember::id).toList();
    }
}
