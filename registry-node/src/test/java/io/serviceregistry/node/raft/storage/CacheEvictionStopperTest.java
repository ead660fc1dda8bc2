package io.serviceregistry.node.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.raft.workaround.CacheEvictionStopper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CacheEvictionStopperTest {
    @Test
    void theThreadEndsWhileTheLogStillAcceptsEntries(@TempDir Path root) throws IOException {
        try (RaftStorage storage = TestRaftLogs.storage(root, RaftStorage.StartupOption.FORMAT);
                SegmentedRaftLog log = TestRaftLogs.log(storage)) {
            log.open(-1, null);
            String prefix = log.getName().replace("SegmentedRaftLog", "cacheEviction");
            List<Thread> eviction = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().startsWith(prefix))
                    .toList();

            CacheEvictionStopper.stop(log);

            assertThat(eviction).hasSize(1).noneMatch(Thread::isAlive);
            for (long index = 0; index < 3; index++) {
                assertThat(log.appendEntry(TestRaftLogs.entry(index, new byte[60]))
                                .join())
                        .isEqualTo(index);
            }
        }
    }
}
