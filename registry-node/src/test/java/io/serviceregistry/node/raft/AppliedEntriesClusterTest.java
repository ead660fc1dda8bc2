package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.testkit.Fixtures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when a real Raft member applies its log entries, and in which order their effects become visible. */
class AppliedEntriesClusterTest {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    @Test
    void publishesAChangeBeforeNotifyingListeners() {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 1);
        RaftSettings settings = members.settings("n1", Duration.ofMillis(300), Duration.ofMillis(600));
        try (TestRaftMember member = new TestRaftMember(settings, List.of())) {
            await().atMost(MAX_WAIT).until(member::isReadyLeader);

            for (int i = 0; i < 20; i++) {
                member.propose(Fixtures.register("payments/p" + i)).join();
                assertThat(member.hasInstance("payments/p" + i)).isTrue();
            }

            assertThat(member.faults()).isEmpty();
        }
    }

    @Test
    void aRestartedMemberAppliesItsCommittedLogWithoutALeader() {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 1);
        RaftSettings prompt = members.settings("n1", Duration.ofMillis(300), Duration.ofMillis(600));
        try (TestRaftMember member = new TestRaftMember(prompt, List.of())) {
            await().atMost(MAX_WAIT).until(member::isReadyLeader);
            member.propose(Fixtures.register("payments/p1")).join();
        }

        RaftSettings neverElected = members.settings("n1", Duration.ofMinutes(10), Duration.ofMinutes(20));
        try (TestRaftMember member = new TestRaftMember(neverElected, List.of())) {
            await().atMost(MAX_WAIT).until(() -> member.hasInstance("payments/p1"));

            assertThat(member.isReadyLeader()).isFalse();
            assertThat(member.faults()).isEmpty();
        }
    }
}
