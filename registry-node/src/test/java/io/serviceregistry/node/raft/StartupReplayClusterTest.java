package io.serviceregistry.node.raft;

import static io.serviceregistry.node.raft.RestartableMembers.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StartupReplayClusterTest {
    @Test
    void reportsItsProgressUntilTheLogIsReplayed(@TempDir Path directory) {
        try (var members = new RestartableMembers(directory, 1)) {
            TestRaftMember first = members.start("n1");
            assertThat(first.node().startupProgress()).isEmpty();
            first.becomeLeader(); // writes one entry
            members.write(first, "payments/p1", 9);

            RatisNode restarted = members.restartPaused(first).node();
            assertThat(restarted.startupProgress()).contains("it is replaying its log (1 of 10 entries)");

            members.replay.resume();
            eventually(() -> assertThat(restarted.startupProgress()).isEmpty());
        }
    }
}
