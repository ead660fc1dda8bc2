package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import io.serviceregistry.node.testkit.Concurrently;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LongForm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that an unresponsive Raft connection is closed within seconds, although TCP would keep it open for hours. */
@LongForm
class UnresponsiveConnectionClusterTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);
    private static final Duration SECONDS = Duration.ofSeconds(15);
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);
    private static final Duration NEVER = Duration.ofMinutes(10);

    @TempDir
    private Path directory;

    private final List<TestRaftMember> running = new ArrayList<>();

    @AfterEach
    void stop() {
        Concurrently.forEach(running, TestRaftMember::close);
    }

    @Test
    void aRestartedFollowerCatchesUpDespiteDeadConnections() {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 3);
        TestRaftMember n1 = start(members, "n1", ELECTION_TIMEOUT);
        start(members, "n2", NEVER);
        TestRaftMember n3 = start(members, "n3", NEVER);
        await().atMost(MAX_WAIT).until(n1::isReadyLeader);
        close(n3);
        try (BlackholeServer blackhole = new BlackholeServer(members.address("n3"))) {
            await().atMost(MAX_WAIT).until(() -> blackhole.count() >= 2); // one for entries, one for heartbeats
            assertThat(n1.propose(Fixtures.register("payments/p1"))).succeedsWithin(MAX_WAIT);
            blackhole.stopListening();

            TestRaftMember back = start(members, "n3", NEVER);

            await().atMost(SECONDS).until(() -> back.hasInstance("payments/p1"));
        }
    }

    @Test
    void aRestartedVoterIsReachedDespiteADeadConnection() {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 3);
        TestRaftMember n1 = start(members, "n1", ELECTION_TIMEOUT);
        TestRaftMember n2 = start(members, "n2", ELECTION_TIMEOUT);
        TestRaftMember n3 = start(members, "n3", NEVER);
        await().atMost(MAX_WAIT).until(() -> n1.isReadyLeader() || n2.isReadyLeader());
        TestRaftMember leader = n1.isReadyLeader() ? n1 : n2;
        TestRaftMember candidate = n1.isReadyLeader() ? n2 : n1;
        // Replicate an entry first: Ratis ignores the vote of a member with an empty log, and a lagging candidate gets
        // no votes.
        assertThat(leader.propose(Fixtures.register("payments/p1"))).succeedsWithin(MAX_WAIT);
        await().atMost(MAX_WAIT).until(() -> n3.hasInstance("payments/p1") && candidate.hasInstance("payments/p1"));
        close(n3);
        try (BlackholeServer blackhole = new BlackholeServer(members.address("n3"))) {
            await().atMost(MAX_WAIT).until(() -> blackhole.count() == 2);
            close(leader);
            await().atMost(MAX_WAIT).until(() -> blackhole.count() > 2); // the candidate has connected too
            blackhole.stopListening();

            start(members, "n3", NEVER);

            await().atMost(SECONDS).until(candidate::isReadyLeader);
        }
    }

    private TestRaftMember start(TestRaftGroupConfig members, String id, Duration electionTimeout) {
        RaftSettings settings = members.settings(id, electionTimeout, electionTimeout.multipliedBy(2));
        TestRaftMember member = new TestRaftMember(settings, List.of(new AppendVoteOrderGuard()));
        running.add(member);
        return member;
    }

    private void close(TestRaftMember member) {
        running.remove(member);
        member.close();
    }
}
