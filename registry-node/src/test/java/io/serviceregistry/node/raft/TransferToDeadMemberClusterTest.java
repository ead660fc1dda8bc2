package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import io.serviceregistry.node.testkit.Concurrently;
import io.serviceregistry.node.testkit.Fixtures;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a leader still accepts writes after a leadership transfer to a member that has just died. */
class TransferToDeadMemberClusterTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofMillis(5);

    /**
     * Repetitions to hit the race: the call to the dead member may fail before or after Ratis checks its result. On an idle machine, one
     * attempt in three hits it.
     */
    private static final int ATTEMPTS = 50;

    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

    @TempDir
    private Path directory;

    private final List<TestRaftMember> running = new ArrayList<>();

    @AfterEach
    void stop() {
        Concurrently.forEach(running, TestRaftMember::close);
    }

    @Test
    void theLeaderStillAcceptsWrites() {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 3);
        TestRaftMember leader = start(members, "n1");
        start(members, "n2");
        TestRaftMember dead = start(members, "n3");
        leader.becomeLeader();
        assertThat(leader.propose(Fixtures.register("payments/before"))).succeedsWithin(MAX_WAIT);
        await().atMost(MAX_WAIT).until(() -> dead.hasInstance("payments/before"));
        running.remove(dead);
        dead.close();

        for (int i = 0; i < ATTEMPTS; i++) {
            assertThat(leader.transferLeadership("n3", SHORT)).failsWithin(MAX_WAIT);
        }

        assertThat(leader.propose(Fixtures.register("payments/after"))).succeedsWithin(MAX_WAIT);
    }

    private TestRaftMember start(TestRaftGroupConfig members, String id) {
        RaftSettings settings = members.settings(id, ELECTION_TIMEOUT, ELECTION_TIMEOUT.multipliedBy(2));
        TestRaftMember member = TestRaftMember.withManualElections(settings, List.of(new AppendVoteOrderGuard()));
        running.add(member);
        return member;
    }
}
