package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The follower n1 has the entries 0 to 2. Entry 2 changes the membership from two voters to three. The test plays the leader. */
class DuplicateAppendClusterTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration NEVER = Duration.ofHours(1);
    private static final long TERM = 7;
    private static final long NOTHING_COMMITTED = -1;

    private TestRaftGroupConfig group;
    private FakeRaftMembers leader;
    private TestRaftMember follower;

    @BeforeEach
    void start(@TempDir Path directory) {
        group = new TestRaftGroupConfig(directory, 3);
        leader = new FakeRaftMembers(group, "n1");
        follower = new TestRaftMember(group.settings("n1", NEVER, NEVER.multipliedBy(2)), RatisNode.guards("n1"));
        send(AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(TERM)
                .addAllEntries(List.of(voters(2, 0), entryOne(TERM), voters(3, 2))));
    }

    @AfterEach
    void stop() throws InterruptedException {
        leader.close();
        follower.close();
    }

    @Test
    void aRetransmittedEntryIsAcknowledgedAndKeepsTheLaterMembership() {
        AppendEntriesReplyProto reply = sendEntryOne(TERM, TERM);

        assertThat(follower.node().members()).hasSize(3);
        assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(reply.getIsHearbeat()).isFalse();
        assertThat(reply.getMatchIndex()).isEqualTo(1);
    }

    @Test
    void aNewLeaderThatRetransmitsAnEntryKeepsTheLaterMembership() {
        assertThat(sendEntryOne(TERM + 1, TERM).getMatchIndex()).isEqualTo(1);

        assertThat(follower.node().members()).hasSize(3);
        assertThat(follower.consensus().term()).isEqualTo(TERM + 1);
    }

    @Test
    void aDeposedLeaderIsRejected() {
        sendEntryOne(TERM + 1, TERM);

        AppendEntriesReplyProto reply = sendEntryOne(TERM, TERM);

        assertThat(reply.getResult()).isEqualTo(AppendResult.NOT_LEADER);
        assertThat(reply.getMatchIndex()).isEqualTo(-1);
    }

    @Test
    void aConflictingEntryRemovesTheLaterMembership() {
        sendEntryOne(TERM + 1, TERM + 1);

        assertThat(follower.node().members()).hasSize(2);
    }

    @Test
    void aMembershipThatArrivesWithAConflictingEntryTakesEffect() {
        AppendEntriesReplyProto reply = send(entryOneAndVoters(TERM + 1, 3));

        assertThat(reply.getMatchIndex()).isEqualTo(2);
        // The next append waits for the previous one, as an election does.
        send(entryOneAndVoters(TERM, 3));
        assertThat(follower.node().members()).hasSize(3);
    }

    @Test
    void aRejectedMembershipHasNoEffect() {
        sendEntryOne(TERM + 2, TERM + 2);

        AppendEntriesReplyProto reply = send(entryOneAndVoters(TERM + 1, 3));

        assertThat(reply.getResult()).isEqualTo(AppendResult.NOT_LEADER);
        assertThat(follower.node().members()).hasSize(2);
    }

    private AppendEntriesRequestProto.Builder entryOneAndVoters(long term, int count) {
        return AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(term)
                .setPreviousLog(TermIndex.valueOf(TERM, 0).toProto())
                .addEntries(entryOne(term))
                .addEntries(voters(count, 2).toBuilder().setTerm(term));
    }

    private AppendEntriesReplyProto sendEntryOne(long leaderTerm, long entryTerm) {
        return send(AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(leaderTerm)
                .setPreviousLog(TermIndex.valueOf(TERM, 0).toProto())
                .addEntries(entryOne(entryTerm)));
    }

    private AppendEntriesReplyProto send(AppendEntriesRequestProto.Builder request) {
        var reply = leader.append(request.setLeaderCommit(NOTHING_COMMITTED));
        assertThat(reply).succeedsWithin(LONG);
        return reply.join();
    }

    private static LogEntryProto entryOne(long term) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(1)
                .setMetadataEntry(MetadataProto.getDefaultInstance())
                .build();
    }

    private LogEntryProto voters(int count, long index) {
        RaftConfigurationProto.Builder voters = RaftConfigurationProto.newBuilder();
        RaftPeerMapper.of(group.all().subList(0, count)).forEach(peer -> voters.addPeers(peer.getRaftPeerProto()));
        return LogEntryProto.newBuilder()
                .setTerm(TERM)
                .setIndex(index)
                .setConfigurationEntry(voters)
                .build();
    }
}
