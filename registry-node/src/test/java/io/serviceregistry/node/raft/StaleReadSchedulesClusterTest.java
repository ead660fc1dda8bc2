package io.serviceregistry.node.raft;

import static io.serviceregistry.node.raft.TestVoterGroup.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.PeerTransport.ReadIndexResult;
import io.serviceregistry.node.replication.read.ReadBarrier;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LongForm;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests linearizability on real members in the three interleavings that a read barrier most easily gets wrong. In each, a barrier with the
 * bug returns a stale view while the real barrier waits. After the partition heals, the real barrier returns a view with the acknowledged
 * write.
 */
@LongForm
class StaleReadSchedulesClusterTest {
    private static final String WRITE = "payments/acknowledged";

    @TempDir
    private Path directory;

    private TestVoterGroup group;

    @BeforeEach
    void open() {
        group = new TestVoterGroup(directory, 5, Duration.ofMillis(1_000), Duration.ofMillis(1_300));
    }

    @AfterEach
    void close() {
        group.close();
    }

    /** Simulated bug: the leader does not confirm with a quorum that its term is still current. */
    @Test
    void aDeposedLeaderServesNoStaleRead() {
        start();
        TestVoter deposed = group.member("n1");
        ReadBarrier trusting = deposed.barrier(deposed.member().consensus(), new TrustingPeers(deposed));

        group.isolate("n1");
        awaitAnotherLeader();
        acknowledge("n2");

        CompletableFuture<CatalogView> read = deposed.read(LONG);
        assertThat(done(trusting.await(LONG))).matches(view -> !has(view, WRITE), "stale");
        assertThat(read).isNotDone();

        group.links().heal();
        assertThat(done(read)).matches(view -> has(view, WRITE), "has what was acknowledged before it");
    }

    /** Simulated bug: the reading follower counts the quorum itself, using its outdated configuration. */
    @Test
    void aFollowerThatMissedAChangeOfVotersDoesNotCountThem() {
        start("n2");
        TestVoter behind = group.member("n2");
        CountingPeers countingPeers = new CountingPeers(behind);
        ReadBarrier counting = behind.barrier(behind.member().consensus(), countingPeers);

        List.of("n1", "n3", "n4", "n5").forEach(other -> group.links().blockRaft("n2", other));
        List.of("n4", "n5").forEach(group::startJoining);
        group.changeVoters(List.of("n1", "n2", "n3", "n4", "n5"));
        for (String one : List.of("n1", "n2")) {
            List.of("n3", "n4", "n5").forEach(other -> group.links().block(one, other));
        }
        awaitAnotherLeader();
        acknowledge("n3");

        CompletableFuture<CatalogView> read = behind.read(LONG);
        CompletableFuture<CatalogView> counted = counting.await(LONG);
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(countingPeers.counted).isTrue());
        // The follower reconnects to its former leader, and catches up with that leader's log.
        group.links().healRaft("n1", "n2");
        assertThat(done(counted)).matches(view -> !has(view, WRITE), "stale");
        assertThat(read).isNotDone();

        group.links().heal();
        assertThat(done(read)).matches(view -> has(view, WRITE), "has what was acknowledged before it");
    }

    /** Simulated bug: a read joins a read index round that has already started. */
    @Test
    void aReadThatArrivesDuringARoundWaitsForTheNext() {
        start("n2");
        TestVoter follower = group.member("n2");
        DelayingPeers held = new DelayingPeers(follower);
        ReadBarrier barrier = follower.barrier(follower.member().consensus(), held);

        CompletableFuture<CatalogView> first = barrier.await(LONG);
        await().atMost(LONG).untilAsserted(() -> assertThat(held.hasResponded()).isTrue());
        List.of("n1", "n3").forEach(other -> group.links().blockRaft("n2", other));
        acknowledge("n1");
        CompletableFuture<CatalogView> second = barrier.await(LONG);
        CompletableFuture<CatalogView> joined = first;
        held.release();
        assertThat(done(joined)).matches(view -> !has(view, WRITE), "stale for who came later");
        assertThat(second).isNotDone();

        group.links().heal();
        assertThat(done(second)).matches(view -> has(view, WRITE), "has what was acknowledged before it");
    }

    /** Starts three voters, and waits until each serves reads. */
    private void start(String... slowFollowers) {
        group.startSlow(3, slowFollowers);
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(group.running())
                        .allSatisfy(node -> assertThat(node.read(LONG)).succeedsWithin(LONG)));
    }

    private void awaitAnotherLeader() {
        await().atMost(LONG)
                .untilAsserted(() -> assertThat(group.running())
                        .anyMatch(node ->
                                node.member().isReadyLeader() && !node.id().equals("n1")));
        assertThat(group.member("n1").member().isReadyLeader())
                .as("n1 does not know it yet")
                .isTrue();
    }

    private void acknowledge(String nodeId) {
        assertThat(group.member(nodeId).write(Fixtures.register(WRITE), LONG)).succeedsWithin(LONG);
    }

    private static boolean has(CatalogView view, String path) {
        return view.find(Fixtures.key(path)).isPresent();
    }

    private static CatalogView done(CompletableFuture<CatalogView> read) {
        assertThat(read).succeedsWithin(LONG);
        return read.join();
    }

    /** Fake peers that report this node's own term without contacting the other nodes. */
    private final class TrustingPeers extends InProcessPeers {
        private final TestVoter self;

        TrustingPeers(TestVoter self) {
            super(self.id(), group);
            this.self = self;
        }

        @Override
        public CompletableFuture<Long> currentTerm(String nodeId, Duration timeout) {
            return CompletableFuture.completedFuture(self.member().consensus().term());
        }
    }

    /** Fake peers that return the leader's commit index, and count the quorum locally among the voters in this node's configuration. */
    private final class CountingPeers extends InProcessPeers {
        private final TestVoter self;
        private volatile boolean counted;

        CountingPeers(TestVoter self) {
            super(self.id(), group);
            this.self = self;
        }

        @Override
        public CompletableFuture<ReadIndexResult> readIndex(String nodeId, long term, Duration timeout) {
            var voters = self.member().consensus().committedVoters().orElseThrow();
            long atTerm = voters.stream()
                    .filter(voter -> voter.equals(self.id()) || group.links().reaches(self.id(), voter))
                    .filter(voter -> group.member(voter).member().consensus().term() == term)
                    .count();
            long index = group.member(nodeId).member().consensus().commitIndex();
            counted = 2 * atTerm > voters.size();
            return CompletableFuture.completedFuture(
                    counted ? new ReadIndexResult.Index(index) : new ReadIndexResult.Retry());
        }
    }

    /** Peers that delay the leader's first read index response. */
    private final class DelayingPeers extends InProcessPeers {
        private final AtomicReference<CompletableFuture<ReadIndexResult>> first = new AtomicReference<>();
        private final CompletableFuture<Void> released = new CompletableFuture<>();

        DelayingPeers(TestVoter self) {
            super(self.id(), group);
        }

        boolean hasResponded() {
            CompletableFuture<ReadIndexResult> response = first.get();
            return response != null && response.isDone();
        }

        void release() {
            released.complete(null);
        }

        @Override
        public CompletableFuture<ReadIndexResult> readIndex(String nodeId, long term, Duration timeout) {
            CompletableFuture<ReadIndexResult> response = super.readIndex(nodeId, term, timeout);
            return first.compareAndSet(null, response)
                    ? response.thenCombine(released, (index, late) -> index)
                    : response;
        }
    }
}
