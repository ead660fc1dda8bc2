package io.serviceregistry.node.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.testkit.Concurrently;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;

/** Real members with the default snapshot thresholds, manual elections and a manual clock, whose log replay a test can pause. */
final class RestartableMembers implements AutoCloseable {
    private static final Duration MAX_WAIT = Duration.ofMinutes(1);
    private static final Duration ELECTION_TIMEOUT = Duration.ofMillis(200);
    private static final int PRESERVED_ENTRIES = 100;
    private static final int CONCURRENT_WRITES = 50;

    final ManualClock clock = new ManualClock();
    final ThreadPausePoint replay = new ThreadPausePoint();
    final TestRaftGroupConfig group;
    private final List<TestRaftMember> running = new ArrayList<>();

    RestartableMembers(Path directory, int count) {
        group = new TestRaftGroupConfig(directory, count);
    }

    TestRaftMember start(String id) {
        return start(id, new ThreadPausePoint());
    }

    private TestRaftMember start(String id, ThreadPausePoint beforeApply) {
        RaftSettings settings = group.settings(
                id, ELECTION_TIMEOUT, ELECTION_TIMEOUT.multipliedBy(2), 100_000, 10_000, PRESERVED_ENTRIES);
        TestRaftMember member = TestRaftMember.withPausableApply(settings, clock, beforeApply);
        running.add(member);
        return member;
    }

    /** Restarts a member, and returns when it has paused before the first command of its log. */
    TestRaftMember restartPaused(TestRaftMember member) {
        String id = member.consensus().nodeId();
        running.remove(member);
        member.close();
        replay.arm();
        TestRaftMember restarted = start(id, replay);
        eventually(() -> assertThat(replay.isReached()).isTrue());
        return restarted;
    }

    /** Commits entries that all register the same instance, so that the state stays small. */
    void write(TestRaftMember leader, String instance, int entries) {
        for (int left = entries; left > 0; left -= CONCURRENT_WRITES) {
            assertThat(CompletableFuture.allOf(IntStream.range(0, Math.min(left, CONCURRENT_WRITES))
                            .mapToObj(i -> leader.propose(Fixtures.register(instance)))
                            .toArray(CompletableFuture<?>[]::new)))
                    .succeedsWithin(MAX_WAIT);
        }
    }

    static void eventually(ThrowingRunnable assertion) {
        await().atMost(MAX_WAIT).untilAsserted(assertion);
    }

    @Override
    public void close() {
        replay.resume();
        Concurrently.forEach(running, TestRaftMember::close);
    }
}
