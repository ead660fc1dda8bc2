package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The follower n1 has two uncommitted entries of term 1. The test plays the leader of term 2, whose log differs. */
class CommitIndexClusterTest {
    private static final Duration LONG = Duration.ofSeconds(60);
    private static final Duration NEVER = Duration.ofHours(1);

    private TestRaftGroupConfig group;
    private FakeRaftMembers leader;
    private TestRaftMember follower;

    @BeforeEach
    void start(@TempDir Path directory) {
        group = new TestRaftGroupConfig(directory, 3);
        leader = new FakeRaftMembers(group, "n1");
        follower = new TestRaftMember(group.settings("n1", NEVER, NEVER.multipliedBy(2)), RatisNode.guards("n1"));
        append(1, -1, entry(1, 0), entry(1, 1));
    }

    @AfterEach
    void stop() throws InterruptedException {
        leader.close();
        follower.close();
    }

    @Test
    void aHeartbeatWithoutAPreviousEntryCommitsNothing() {
        assertThat(append(2, 0).getFollowerCommit()).isEqualTo(-1);

        assertThat(append(2, 0, entry(2, 0)).getResult()).isEqualTo(AppendResult.SUCCESS);
        assertThat(follower.node().division().getRaftLog().getTermIndex(0)).isEqualTo(TermIndex.valueOf(2, 0));
    }

    @Test
    void anAppendFromTheStartOfTheLogCommitsNothingBeyondItsEntries() {
        assertThat(append(2, 5, entry(1, 0)).getFollowerCommit()).isZero();
    }

    private AppendEntriesReplyProto append(long term, long commitIndex, LogEntryProto... entries) {
        var reply = leader.append(AppendEntriesRequestProto.newBuilder()
                .setLeaderTerm(term)
                .setLeaderCommit(commitIndex)
                .addAllEntries(List.of(entries)));
        assertThat(reply).succeedsWithin(LONG);
        return reply.join();
    }

    private LogEntryProto entry(long term, long index) {
        return group.configuration(term, index, "n1", "n2", "n3");
    }
}
