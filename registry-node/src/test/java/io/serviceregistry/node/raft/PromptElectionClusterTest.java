package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.testkit.Concurrently;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys.Rpc;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a dead leader is replaced within the maximum election timeout, not twice that time. */
class PromptElectionClusterTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);
    private static final Duration MIN = Duration.ofMillis(200);

    /** Maximum election timeout. Short enough for a single clock step, because a longer step would count as a process pause. */
    private static final Duration MAX = Duration.ofMillis(250);

    @TempDir
    private Path directory;

    private final List<TestRaftMember> running = new ArrayList<>();

    @AfterEach
    void stop() {
        Concurrently.forEach(running, TestRaftMember::close);
    }

    /** Ratis' own timers are disabled, and the follower's clock advances by little more than the maximum election timeout. */
    @Test
    void theFollowerStartsTheElectionOnTime() {
        TestRaftGroupConfig members = new TestRaftGroupConfig(directory, 3);
        ManualClock clock = new ManualClock();
        RaftSettings settings = members.settings("n2", MIN, MAX);
        RaftProperties properties = ManualElections.withoutRatisTimer(settings);
        Rpc.setRequestTimeout(properties, ManualElections.millis(MAX_WAIT)); // the pre-vote is not retried
        TestRaftMember n1 =
                keep(TestRaftMember.withManualElections(members.settings("n1", MIN, MAX), RatisNode.guards("n1")));
        TestRaftMember n2 = keep(new TestRaftMember(settings, properties, clock));
        TestRaftMember n3 =
                keep(TestRaftMember.withManualElections(members.settings("n3", MIN, MAX), RatisNode.guards("n3")));
        n1.becomeLeader();
        assertThat(n1.propose(Fixtures.register("payments/p1"))).succeedsWithin(MAX_WAIT);
        eventually(() -> assertThat(List.of(n2, n3)).allMatch(member -> member.hasInstance("payments/p1")));

        running.remove(n1);
        n1.close();
        eventually(() -> assertThat(List.of(n2, n3))
                .allSatisfy(member -> assertThat(sinceLeaderContact(member)).isGreaterThan(MAX)));
        assertThat(n2.consensus().role()).isEqualTo(Role.FOLLOWER);
        n2.timer().execute(() -> {
            clock.advance(MAX); // between two polls of the election timer
            // A follower that wakes up late still polls for a part of the timeout. It wakes up before this task runs.
            var unused =
                    n2.timer().schedule(() -> clock.advance(MIN.dividedBy(5)), MAX.toMillis(), TimeUnit.MILLISECONDS);
        });

        eventually(() -> assertThat(n2.isReadyLeader()).as("%s", n2).isTrue());
        eventually(() -> assertThat(n2.wasNotifiedReady()).isTrue());
    }

    /** Returns the time since the follower's last contact with its leader, as Ratis measures it. */
    private static Duration sinceLeaderContact(TestRaftMember follower) {
        return Duration.ofMillis(follower.node()
                .division()
                .getInfo()
                .getRoleInfoProto()
                .getFollowerInfo()
                .getLeaderInfo()
                .getLastRpcElapsedTimeMs());
    }

    private TestRaftMember keep(TestRaftMember member) {
        running.add(member);
        return member;
    }

    private static void eventually(ThrowingRunnable assertion) {
        await().atMost(MAX_WAIT).untilAsserted(assertion);
    }
}
