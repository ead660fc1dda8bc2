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
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    @TempDir
    private Path directory;

    @Test
    void whoHearsOfAChangeFindsItPublished() {
        RaftMembers members = new RaftMembers(directory, 1);
        RaftSettings settings = members.settings("n1", Duration.ofMillis(300), Duration.ofMillis(600));
        try (RaftMember member = new RaftMember(settings, List.of())) {
            await().atMost(PATIENCE).until(member::leads);

            for (int i = 0; i < 20; i++) {
                member.propose(Fixtures.register("payments/p" + i)).join();
                assertThat(member.knows("payments/p" + i)).isTrue();
            }

            assertThat(member.faults()).isEmpty();
        }
    }

    @Test
    void aRestartedMemberAppliesItsCommittedLogWithoutALeader() {
        RaftMembers members = new RaftMembers(directory, 1);
        RaftSettings prompt = members.settings("n1", Duration.ofMillis(300), Duration.ofMillis(600));
        try (RaftMember member = new RaftMember(prompt, List.of())) {
            await().atMost(PATIENCE).until(member::leads);
            member.propose(Fixtures.register("payments/p1")).join();
        }

        RaftSettings neverElected = members.settings("n1", Duration.ofMinutes(10), Duration.ofMinutes(20));
        try (RaftMember member = new RaftMember(neverElected, List.of())) {
            await().atMost(PATIENCE).until(() -> member.knows("payments/p1"));

            assertThat(member.leads()).isFalse();
            assertThat(member.faults()).isEmpty();
        }
    }
}
