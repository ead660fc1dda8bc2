package io.serviceregistry.node.raft.reflect;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.junit.jupiter.api.Test;

class RatisInternalsTest {
    @Test
    void thisRatisVersionHasEveryMember() {
        assertThat(RatisInternals.resolve()).isNotNull();
    }

    @Test
    void aMissingMemberIsReportedByName() {
        assertThatThrownBy(() -> RatisInternals.method(SegmentedRaftLog.class.getName(), "renamed"))
                .hasMessageContainingAll("unsupported Ratis version", "SegmentedRaftLog.renamed");
    }

    @Test
    void aFieldOfAnotherTypeIsRejected() {
        assertThatThrownBy(() -> RatisInternals.field(SegmentedRaftLog.class, "cacheEviction", Thread.class))
                .hasMessageContainingAll("unsupported Ratis version", "SegmentedRaftLog.cacheEviction");
    }
}
