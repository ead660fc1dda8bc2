package io.serviceregistry.node.raft;

import static io.serviceregistry.node.raft.RestartableMembers.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.identity.CommittedRange;
import java.nio.file.Path;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EarlySnapshotClusterTest {
    @Test
    void aSmallStateGetsASnapshotEarlyButNotDuringAReplay(@TempDir Path directory) {
        try (var members = new RestartableMembers(directory, 1)) {
            TestRaftMember first = members.start("n1");
            first.becomeLeader();
            members.write(first, "payments/p1", EarlySnapshotPolicy.MIN_ENTRIES + 50);
            long replayed = first.consensus().commitIndex();

            TestRaftMember restarted = members.restartPaused(first);
            members.clock.advance(BackgroundSnapshots.MIN_PAUSE);
            members.replay.resume();
            restarted.becomeLeader();
            members.clock.advance(BackgroundSnapshots.MIN_PAUSE);
            members.write(restarted, "payments/p2", 1);

            eventually(() -> assertThat(restarted.node().snapshotIndex()).isGreaterThan(replayed));
        }
    }

    /** Only the first entry of a term tells two histories with the same term apart. */
    @Test
    void theStartOfTheTermStaysKnownAfterASnapshot(@TempDir Path directory) {
        try (var members = new RestartableMembers(directory, 1)) {
            TestRaftMember first = members.start("n1");
            first.becomeLeader();
            members.write(first, "payments/p1", EarlySnapshotPolicy.MIN_ENTRIES - 20);
            TestRaftMember restarted = members.restartPaused(first);
            members.replay.resume();
            restarted.becomeLeader();
            members.clock.advance(BackgroundSnapshots.MIN_PAUSE);
            members.write(restarted, "payments/p1", 50);
            RaftLog log = restarted.node().division().getRaftLog();
            eventually(() -> assertThat(log.getSnapshotIndex()).isPositive());

            CommittedRange range = CommittedRangeReporter.rangeUpTo(log.getTermIndex(log.getLastCommittedIndex()), log);

            assertThat(range.first()).isLessThan(log.getSnapshotIndex());
            assertThat(range.startsTerm()).isTrue();
        }
    }
}
