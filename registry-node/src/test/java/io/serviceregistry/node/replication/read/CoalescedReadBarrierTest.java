package io.serviceregistry.node.replication.read;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.PeerTransport.ReadIndexResult;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.replication.write.CommandSubmitter;
import io.serviceregistry.node.replication.write.CompletionBatch;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import io.serviceregistry.node.testkit.ManualPeers;
import io.serviceregistry.node.testkit.ManualReplicator;
import io.serviceregistry.node.testkit.ManualScheduler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

class CoalescedReadBarrierTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RETRY = Duration.ofMillis(10);

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3").becomeFollower("n2", 3);
    private final ManualReplicator log = new ManualReplicator();
    private final ManualPeers peers = new ManualPeers();
    private final RecordingWrites writes = new RecordingWrites();
    private @Nullable Executor currentLoop;
    private final CoalescedReadBarrier barrier = new CoalescedReadBarrier(
            consensus,
            new ReadIndexHandler(consensus, peers, Duration.ofMillis(200), clock, scheduler),
            peers,
            writes,
            log.views(),
            clock,
            scheduler,
            scheduler,
            () -> currentLoop,
            Duration.ofMillis(250));

    @Test
    void requestsTheReadIndexFromTheLeaderAndWaitsForApply() {
        CompletableFuture<CatalogView> read = barrier.await(TIMEOUT);
        assertThat(peers.readIndexes()).hasSize(1);
        assertThat(peers.readIndexes().get(0).nodeId()).isEqualTo("n2");
        assertThat(peers.readIndexes().get(0).payload()).isEqualTo(3);

        respond(0, new ReadIndexResult.Index(2));
        log.apply(1, new Barrier());
        clock.runReady();
        assertThat(read).isNotDone();
        log.apply(1, new Barrier());
        clock.runReady();

        assertThat(read.join().image().logIndex()).isEqualTo(2);
    }

    @Test
    void confirmsItsOwnReadIndexOnTheLeader() {
        consensus.becomeLeader(3);
        CompletableFuture<CatalogView> read = barrier.await(TIMEOUT);
        assertThat(peers.terms()).hasSize(1);

        peers.terms().get(0).response().complete(3L);
        clock.runReady();

        assertThat(read).isCompleted();
    }

    @Nested
    class Rounds {
        @Test
        void aRateLimitCollectsTheReadsOfAnIntervalIntoOneRound() {
            barrier.limitRate(Duration.ofMillis(20));
            barrier.await(TIMEOUT);
            respond(0, new ReadIndexResult.Index(0));

            CompletableFuture<CatalogView> early = barrier.await(TIMEOUT);
            clock.advance(Duration.ofMillis(19));
            CompletableFuture<CatalogView> late = barrier.await(TIMEOUT);
            assertThat(peers.readIndexes()).hasSize(1);

            clock.advance(Duration.ofMillis(1));
            respond(1, new ReadIndexResult.Index(0));
            assertThat(List.of(early, late)).allMatch(CompletableFuture::isDone);
        }

        @Test
        void aLateReadDoesNotJoinARunningRound() {
            barrier.await(TIMEOUT);
            CompletableFuture<CatalogView> second = barrier.await(TIMEOUT);
            assertThat(peers.readIndexes()).hasSize(1);

            respond(0, new ReadIndexResult.Index(0));
            assertThat(second).isNotDone();
            assertThat(peers.readIndexes()).as("its own round").hasSize(2);
            respond(1, new ReadIndexResult.Index(0));

            assertThat(second).isCompleted();
        }

        @Test
        void aLateReadDoesNotJoinARoundThatWaitsForApply() {
            barrier.await(TIMEOUT);
            respond(0, new ReadIndexResult.Index(1));
            CompletableFuture<CatalogView> second = barrier.await(TIMEOUT);

            log.apply(1, new Barrier());
            clock.runReady();

            assertThat(second).isNotDone();
            assertThat(peers.readIndexes()).hasSize(2);
        }

        @Test
        void oneRoundServesAllReadsThatArrivedBeforeIt() {
            barrier.await(TIMEOUT);
            List<CompletableFuture<CatalogView>> reads = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                reads.add(barrier.await(TIMEOUT));
            }
            respond(0, new ReadIndexResult.Index(0));
            respond(1, new ReadIndexResult.Index(0));

            assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
            assertThat(peers.readIndexes()).hasSize(2);
        }

        @Test
        void eachAttemptUsesTheCurrentTerm() {
            barrier.await(TIMEOUT);
            consensus.becomeFollower("n3", 4);
            respond(0, new ReadIndexResult.Retry());
            clock.advance(RETRY);

            assertThat(peers.readIndexes().get(1).nodeId()).isEqualTo("n3");
            assertThat(peers.readIndexes().get(1).payload()).isEqualTo(4);
        }

        @Test
        void aRoundStopsWhenAllItsReadsHaveTimedOut() {
            CompletableFuture<CatalogView> read = barrier.await(Duration.ofMillis(100));
            clock.advance(Duration.ofMillis(100));
            assertThatThrownBy(read::join).hasCauseInstanceOf(NoQuorumException.class);
            respond(0, new ReadIndexResult.Retry());
            clock.advance(TIMEOUT);
            assertThat(peers.readIndexes()).hasSize(1);

            barrier.await(TIMEOUT);

            assertThat(peers.readIndexes()).as("the next read has a round").hasSize(2);
        }

        @Test
        void aRoundTimesOutIfTheNodeDoesNotCatchUp() {
            CompletableFuture<CatalogView> read = barrier.await(Duration.ofMinutes(1));
            respond(0, new ReadIndexResult.Index(1_000));

            clock.advance(Duration.ofSeconds(31));

            assertThatThrownBy(read::join).hasCauseInstanceOf(NoQuorumException.class);
            barrier.await(TIMEOUT);
            assertThat(peers.readIndexes()).hasSize(2);
        }
    }

    @Nested
    class OnEventLoops {
        private final ManualLoop loop = new ManualLoop();
        private final ManualLoop other = new ManualLoop();

        @Test
        void startsOneRoundForTheReadsItHasReceivedAndCompletesThemInOneTask() {
            List<CompletableFuture<CatalogView>> reads = List.of(loop.read(), loop.read());
            assertThat(peers.readIndexes()).isEmpty();
            loop.runNext();

            respond(0, new ReadIndexResult.Index(0));
            assertThat(reads).noneMatch(CompletableFuture::isDone);
            loop.runNext();

            assertThat(reads).allSatisfy(read -> assertThat(read).isCompleted());
        }

        @Test
        void startsTheNextRoundAfterSendingResponses() {
            var unused = loop.read();
            loop.runNext();
            CompletableFuture<CatalogView> late = loop.read();
            respond(0, new ReadIndexResult.Index(0));

            loop.runNext();
            assertThat(peers.readIndexes()).hasSize(1);
            loop.runNext();

            assertThat(peers.readIndexes()).hasSize(2);
            assertThat(late).isNotDone();
        }

        @Test
        void aLoopStuckBeforeARoundDoesNotDelayOthers() {
            var unused = loop.read();
            CompletableFuture<CatalogView> read = other.read();

            other.runNext();
            respond(0, new ReadIndexResult.Index(0));
            other.runNext();

            assertThat(read).isCompleted();
        }

        @Test
        void aLoopStuckAfterARoundDoesNotDelayOthers() {
            var unused = loop.read();
            loop.runNext();
            CompletableFuture<CatalogView> read = other.read();

            respond(0, new ReadIndexResult.Index(0));
            clock.advance(CoalescedReadBarrier.MAX_START_DELAY);
            respond(1, new ReadIndexResult.Index(0));
            other.runNext();

            assertThat(read).isCompleted();
        }

        @Test
        void completesExcessReadsOnThePool() {
            List<CompletableFuture<CatalogView>> reads = new ArrayList<>();
            for (int i = 0; i < CompletionBatch.MAX_PER_LOOP + 10; i++) {
                reads.add(loop.read());
            }
            loop.runNext();

            respond(0, new ReadIndexResult.Index(0));

            assertThat(reads).filteredOn(CompletableFuture::isDone).hasSize(10);
        }
    }

    @Test
    void eachReadOfARoundHasItsOwnDeadline() {
        CompletableFuture<CatalogView> patient = barrier.await(TIMEOUT);
        CompletableFuture<CatalogView> later = barrier.await(Duration.ofMillis(200));
        CompletableFuture<CatalogView> hasty = barrier.await(Duration.ofMillis(100));

        clock.advance(Duration.ofMillis(100));
        assertThat(hasty).isCompletedExceptionally();
        assertThat(later).isNotDone();
        clock.advance(Duration.ofMillis(100));

        assertThat(later).isCompletedExceptionally();
        assertThat(patient).isNotDone();
    }

    private final class ManualLoop implements Executor {
        private final Queue<Runnable> tasks = new ArrayDeque<>();

        @Override
        public void execute(Runnable task) {
            tasks.add(task);
        }

        CompletableFuture<CatalogView> read() {
            currentLoop = this;
            return barrier.await(TIMEOUT);
        }

        void runNext() {
            tasks.remove().run();
        }
    }

    @Nested
    class LogBarrierFallback {
        @Test
        void isUsedAfterThreeFailedAttempts() {
            CompletableFuture<CatalogView> read = barrier.await(TIMEOUT);
            respond(0, new ReadIndexResult.Retry());
            clock.advance(RETRY);
            peers.readIndexes().get(1).response().completeExceptionally(new TimeoutException());
            clock.advance(RETRY);
            assertThat(writes.barriers).isEmpty();
            respond(2, new ReadIndexResult.Retry());
            clock.advance(RETRY);
            assertThat(peers.readIndexes()).hasSize(3);

            assertThat(writes.barriers).hasSize(1);
            writes.complete(0, 1);
            clock.runReady();
            assertThat(read).as("this node has not applied the barrier").isNotDone();
            log.apply(1, new Barrier());
            clock.runReady();

            assertThat(read).isCompleted();
            assertThat(barrier.retries()).isEqualTo(3);
            assertThat(barrier.confirmedRounds()).isEqualTo(1);
        }

        @Test
        void isUsedIfNoLeaderIsKnown() {
            consensus.becomeFollower(null, 3);
            barrier.await(TIMEOUT);
            clock.advance(RETRY.multipliedBy(3));

            assertThat(peers.readIndexes()).isEmpty();
            assertThat(writes.barriers).hasSize(1);
        }

        @Test
        void isUsedAtOnceWhileTheMembershipChanges() {
            barrier.await(TIMEOUT);
            respond(0, new ReadIndexResult.UseLogBarrier());

            assertThat(writes.barriers).hasSize(1);
        }

        @Test
        void aFailedLogBarrierIsRetriedWithAReadIndex() {
            CompletableFuture<CatalogView> read = barrier.await(TIMEOUT);
            respond(0, new ReadIndexResult.UseLogBarrier());
            writes.barriers.get(0).completeExceptionally(new NotProposedException(Reason.NO_LEADER));
            clock.runReady();
            clock.advance(RETRY);

            assertThat(peers.readIndexes()).hasSize(2);
            respond(1, new ReadIndexResult.Index(0));
            assertThat(read).isCompleted();
        }
    }

    @Test
    void failsAnUnconfirmedReadWithNoQuorum() {
        CompletableFuture<CatalogView> read = barrier.await(TIMEOUT);

        clock.advance(TIMEOUT);

        assertThatThrownBy(read::join).hasCauseInstanceOf(NoQuorumException.class);
    }

    @Test
    void measuresAgeFromTheStartOfTheLastSuccessfulRound() {
        assertThat(barrier.ageMillis()).isEmpty();
        barrier.await(TIMEOUT);
        clock.advance(Duration.ofMillis(40));
        respond(0, new ReadIndexResult.Index(0));
        assertThat(barrier.ageMillis()).hasValue(40);

        barrier.await(TIMEOUT);
        clock.advance(Duration.ofMillis(60));
        assertThat(barrier.ageMillis()).hasValue(100);
    }

    @Test
    void aFailedRoundDoesNotMakeTheStateLookFresh() {
        assertThat(barrier.succeededAtNanos()).isEmpty();
        barrier.await(TIMEOUT);
        clock.advance(Duration.ofMillis(40));
        respond(0, new ReadIndexResult.Index(0));
        long succeededAtNanos = clock.monotonicNanos();

        barrier.await(TIMEOUT);
        respond(1, new ReadIndexResult.Index(1_000));
        clock.advance(Duration.ofMinutes(1));

        assertThat(barrier.ageMillis()).hasValue(60_040);
        assertThat(barrier.succeededAtNanos()).hasValue(succeededAtNanos);
    }

    @Test
    void roundsTheAgeUpToWholeMilliseconds() {
        barrier.await(TIMEOUT);
        clock.advance(Duration.ofNanos(1));
        respond(0, new ReadIndexResult.Index(0));
        assertThat(barrier.ageMillis()).hasValue(1);
    }

    @Test
    void repeatsASlowAttemptAndAcceptsItsLateResponseForThatRoundOnly() {
        CompletableFuture<CatalogView> read = barrier.await(TIMEOUT);
        clock.advance(Duration.ofMillis(300));
        CompletableFuture<CatalogView> later = barrier.await(TIMEOUT);
        assertThat(peers.readIndexes()).hasSize(2);

        respond(0, new ReadIndexResult.Index(0));
        assertThat(read).isCompleted();

        respond(1, new ReadIndexResult.Index(0));
        assertThat(later).isNotDone();
        assertThat(barrier.confirmedRounds()).isOne();
    }

    private void respond(int request, ReadIndexResult respond) {
        peers.readIndexes().get(request).response().complete(respond);
        clock.runReady();
    }

    private static final class RecordingWrites implements CommandSubmitter {
        private final List<CompletableFuture<CommandResult>> barriers = new ArrayList<>();

        @Override
        public CompletableFuture<CommandResult> submit(WritePriority lane, LoggedCommand command, Duration timeout) {
            assertThat(lane).isEqualTo(WritePriority.READ);
            assertThat(command.command()).isEqualTo(new Barrier());
            CompletableFuture<CommandResult> done = new CompletableFuture<>();
            barriers.add(done);
            return done;
        }

        private void complete(int barrier, long logIndex) {
            barriers.get(barrier)
                    .complete(new CommandResult(new CommandPosition(0, logIndex, 0, 0), CommandOutcome.DONE));
        }
    }
}
