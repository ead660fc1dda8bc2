package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
class HandOverToTheDeadClusterTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration SHORT = Duration.ofMillis(5);

    /**
     * Repetitions to hit the race: the call to the dead member may fail before or after Ratis checks its result. On an idle machine, one
     * attempt in three hits it.
     */
    private static final int TIMES = 50;

    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(500);

    @TempDir
    private Path directory;

    private final List<RaftMember> running = new ArrayList<>();

    @AfterEach
    void stop() {
        Concurrently.forEach(running, RaftMember::close);
    }

    @Test
    void theLeaderGoesOnAndTakesWrites() {
        RaftMembers members = new RaftMembers(directory, 3);
        RaftMember leader = start(members, "n1");
        start(members, "n2");
        RaftMember dead = start(members, "n3");
        leader.lead();
        assertThat(leader.propose(Fixtures.register("payments/before"))).succeedsWithin(PATIENCE);
        await().atMost(PATIENCE).until(() -> dead.knows("payments/before"));
        running.remove(dead);
        dead.close();

        for (int i = 0; i < TIMES; i++) {
            assertThat(leader.handOver("n3", SHORT)).failsWithin(PATIENCE);
        }

        assertThat(leader.propose(Fixtures.register("payments/after"))).succeedsWithin(PATIENCE);
    }

    private RaftMember start(RaftMembers members, String id) {
        RaftSettings settings = members.settings(id, ELECTION_TIMEOUT, ELECTION_TIMEOUT.multipliedBy(2));
        RaftMember member = RaftMember.steady(settings, List.of(new TermOrderGuard()));
        running.add(member);
        return member;
    }
}
