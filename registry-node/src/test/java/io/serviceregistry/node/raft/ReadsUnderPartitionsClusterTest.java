package io.serviceregistry.node.raft;

import static io.serviceregistry.node.raft.TestVoterGroup.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.testkit.LongForm;
import io.serviceregistry.node.testkit.SeededProperty;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests linearizability on real members under continuous load, with random partitions, leader changes and membership changes.
 * {@link StaleReadSchedulesClusterTest} covers known bugs; this test searches for unknown ones. Run it longer with
 * {@code -Dattack.seconds=600}.
 */
class ReadsUnderPartitionsClusterTest {
    private static final Duration FAULT_DURATION = Duration.ofSeconds(Long.getLong("attack.seconds", 2));

    private static final int FAULTS_PER_CHANGE = 2;

    @TempDir
    private Path directory;

    private TestVoterGroup group;
    private LinearizableReadChecker traffic;

    @BeforeEach
    void open() {
        group = new TestVoterGroup(directory, 6, Duration.ofMillis(500), Duration.ofMillis(1_000));
        traffic = new LinearizableReadChecker(group, List.of("n1", "n2", "n3", "n4", "n5", "n6"));
    }

    @AfterEach
    void close() {
        traffic.close();
        group.close();
    }

    @Test
    void readsAreLinearizableWithOneVoter() {
        SeededProperty.checkOnCluster(getClass(), seed -> {
            group.start(1);
            awaitProgress();
            assertThat(traffic.violations()).isEmpty();
        });
    }

    @Test
    void readsAreLinearizableWithThreePartitionedVoters() {
        SeededProperty.checkOnCluster(getClass(), seed -> {
            group.start(3);
            injectFaults(new SplittableRandom(seed));
        });
    }

    @Test
    @LongForm
    void readsAreLinearizableWithFivePartitionedVoters() {
        SeededProperty.checkOnCluster(getClass(), seed -> {
            group.start(5);
            injectFaults(new SplittableRandom(seed));
        });
    }

    @Test
    @LongForm
    void readsAreLinearizableDuringMembershipChanges() {
        SeededProperty.checkOnCluster(getClass(), seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            group.start(3);
            change(random, Set.of("n1", "n2", "n3", "n4", "n5"), List.of());
            change(random, Set.of("n1", "n2", "n3"), List.of("n4", "n5"));
            change(random, Set.of("n1", "n2", "n6"), List.of("n3"));
        });
    }

    private void injectFaults(SplittableRandom random) {
        awaitProgress();
        long endNanos = System.nanoTime() + FAULT_DURATION.toNanos();
        while (System.nanoTime() < endNanos) {
            injectPartition(random);
            awaitProgress();
        }
        assertThat(traffic.violations()).isEmpty();
    }

    /** Changes the voters during partitions, and then stops the removed members. */
    private void change(SplittableRandom random, Set<String> voters, List<String> leaving) {
        voters.stream().filter(id -> group.find(id) == null).forEach(group::startJoining);
        CompletableFuture<Void> change = CompletableFuture.runAsync(() -> group.changeVoters(voters));
        for (int i = 0; i < FAULTS_PER_CHANGE && !change.isDone(); i++) {
            injectPartition(random);
            awaitWrites();
        }
        assertThat(change).succeedsWithin(LONG);
        leaving.forEach(group::stop);
        awaitProgress();
        assertThat(traffic.violations()).isEmpty();
    }

    /** Partitions one node, usually the leader, for about the duration of an election. */
    private void injectPartition(SplittableRandom random) {
        List<String> ids = group.running().map(TestVoter::id).sorted().toList();
        String victim = random.nextInt(4) == 0
                ? ids.get(random.nextInt(ids.size()))
                : group.running()
                        .filter(node -> node.member().isReadyLeader())
                        .map(TestVoter::id)
                        .findFirst()
                        .orElse(ids.get(0));
        int kind = random.nextInt(4);
        for (String other : ids) {
            if (!other.equals(victim)) {
                switch (kind) {
                    case 0 -> group.links().block(victim, other);
                    case 1 -> group.links().blockRaft(victim, other);
                    case 2 -> group.links().blockOneWay(victim, other);
                    default -> group.links().blockOneWay(other, victim);
                }
            }
        }
        await().pollDelay(Duration.ofMillis(random.nextInt(300, 2_000))).until(() -> true);
        group.links().heal();
    }

    private void awaitWrites() {
        long before = traffic.writes();
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(traffic.writes()).as("writes").isGreaterThan(before));
    }

    private void awaitProgress() {
        awaitWrites();
        Map<String, Long> reads = new LinkedHashMap<>();
        group.running().forEach(node -> reads.put(node.id(), traffic.reads(node.id())));
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(reads)
                        .allSatisfy((id, before) -> assertThat(traffic.reads(id))
                                .as("reads on %s", id)
                                .isGreaterThan(before + 2)));
    }
}
