package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.raft.storage.LogSegmentFiles;
import io.serviceregistry.node.raft.storage.RaftPaths;
import io.serviceregistry.node.raft.storage.TestSnapshots;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a leader exits if it cannot read entries for a follower. Ratis alone would retry forever. */
class UnreadableLogClusterTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);
    private static final Duration TIMEOUT = Duration.ofMillis(200);

    @Test
    void aLeaderExitsIfASegmentThatAFollowerNeedsIsDamaged(@TempDir Path directory) throws Exception {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 2);
        List<ClusterMember> alone = members.all().subList(0, 1);
        RaftSettings settings = members.settings("n1", TIMEOUT, TIMEOUT.multipliedBy(2));
        // Each term has its own segment.
        try (TestRaftMember n1 = new TestRaftMember(settings, alone, List.of())) {
            await().atMost(MAX_WAIT).until(n1::isReadyLeader);
        }
        try (TestRaftMember n1 = new TestRaftMember(settings, alone, List.of());
                TestRaftMember n2 = new TestRaftMember(
                        members.settings("n2", TIMEOUT, TIMEOUT.multipliedBy(2)), List.of(), List.of())) {
            await().atMost(MAX_WAIT).until(n1::isReadyLeader);
            Path current = settings.storageDir().resolve(RaftPaths.groupUuid(settings.clusterId()) + "/current");
            TestSnapshots.flip(LogSegmentFiles.list(current).get(0).file(), 100);
            evictClosedSegments(n1.node().division().getRaftLog());

            var unused = n1.node().changeVoters(alone, members.all());

            await().atMost(MAX_WAIT)
                    .untilAsserted(() -> assertThat(n1.faults())
                            .anySatisfy(fault -> assertThat(fault).contains("the Raft log cannot be read")));
            assertThat(n2.faults()).isEmpty();
        }
    }

    private static void evictClosedSegments(RaftLog log) throws ReflectiveOperationException {
        Field field = log.getClass().getDeclaredField("cache");
        field.setAccessible(true);
        Method evict = field.getType().getDeclaredMethod("evictCache", long[].class, long.class, long.class);
        evict.setAccessible(true);
        evict.invoke(field.get(log), new long[0], Long.MAX_VALUE, Long.MAX_VALUE);
    }
}
