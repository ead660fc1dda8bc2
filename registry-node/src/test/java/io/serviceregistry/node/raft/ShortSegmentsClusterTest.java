package io.serviceregistry.node.raft;

import static io.serviceregistry.node.raft.RestartableMembers.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.raft.workaround.LogSegmentSizer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShortSegmentsClusterTest {
    @Test
    void smallEntriesArePurgedLongBeforeTheyFillASegment(@TempDir Path directory) {
        try (var members = new RestartableMembers(directory, 1)) {
            TestRaftMember first = members.start("n1");
            first.becomeLeader();
            members.write(first, "payments/purged", 1);
            members.write(first, "payments/p1", LogSegmentSizer.ENTRIES_PER_SEGMENT + 500);
            members.clock.advance(BackgroundSnapshots.MIN_PAUSE);
            members.write(first, "payments/p2", 2);

            eventually(() -> assertThat(first.node().division().getRaftLog().getStartIndex())
                    .isGreaterThan(4_000));

            assertThat(members.restartPaused(first).hasInstance("payments/purged"))
                    .isTrue();
        }
    }
}
