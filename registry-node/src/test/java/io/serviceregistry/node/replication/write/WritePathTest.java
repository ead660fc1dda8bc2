package io.serviceregistry.node.replication.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.PeerTransport.ForwardedCommand;
import io.serviceregistry.node.replication.PeerTransport.ForwardedOutcome;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.replication.suspension.Suspension;
import io.serviceregistry.node.replication.suspension.SuspensionCause;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import io.serviceregistry.node.testkit.ManualPeers;
import io.serviceregistry.node.testkit.ManualReplicator;
import io.serviceregistry.node.testkit.ManualScheduler;
import io.serviceregistry.node.testkit.WriteFixtures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class WritePathTest {
    private static final Duration TICK = Duration.ofMillis(50);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final CommandResult RESULT =
            new CommandResult(new CommandPosition(1, 1, 0, 1), new CommandOutcome.Registered(5));

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3");
    private final ManualReplicator log = new ManualReplicator();
    private final ManualPeers peers = new ManualPeers();
    private @Nullable Executor currentLoop;
    private final WritePath writes = path(TICK);

    private WritePath path(Duration tick) {
        return new WritePath(
                log,
                consensus,
                peers,
                log.views(),
                List.of(),
                WriteBatchConfig.of(tick, new WriteQueueLimits(3, 1 << 20), ClusterSettings.DEFAULT),
                clock,
                scheduler,
                scheduler,
                () -> currentLoop);
    }

    @Test
    @Timeout(60)
    void wakeEndsTheWaitBeforeTheTick() throws InterruptedException {
        WritePath patient = path(Duration.ofHours(1));
        patient.wake();

        patient.runOrWait();
    }

    @Test
    @Timeout(60)
    void batchedWritesDoNotWaitForTheTick() throws InterruptedException {
        WritePath patient = path(Duration.ofHours(1));
        consensus.becomeFollower("n2", 1);
        for (int i = 0; i < 2; i++) {
            var unused = patient.submit(WritePriority.REGISTRATION, WriteFixtures.withoutRequestId("i-" + i), TIMEOUT);
            patient.runOrWait();
        }

        patient.runOrWait();

        assertThat(patient.depth(WritePriority.REGISTRATION)).isOne();
    }

    @Test
    void anEventLoopCompletesItsWritesInOneTask() {
        List<Runnable> tasks = new ArrayList<>();
        consensus.becomeLeader(1);
        CompletableFuture<CommandResult> other =
                writes.submit(WritePriority.REGISTRATION, WriteFixtures.withoutRequestId("i-0"), TIMEOUT);
        currentLoop = tasks::add;
        CompletableFuture<CommandResult> first =
                writes.submit(WritePriority.REGISTRATION, WriteFixtures.withoutRequestId("i-1"), TIMEOUT);
        CompletableFuture<CommandResult> second =
                writes.submit(WritePriority.REGISTRATION, WriteFixtures.withoutRequestId("i-2"), TIMEOUT);
        writes.runOnce();

        log.commit();
        assertThat(other).as("not completed by the thread of apply").isNotDone();
        clock.runReady();

        assertThat(other).isCompleted();
        assertThat(first).isNotDone();
        assertThat(tasks).hasSize(1);
        tasks.get(0).run();
        assertThat(first).isCompleted();
        assertThat(second).isCompleted();
    }

    @Test
    void aRenewalWaitsForASlowLeaderButFailsEarlyWithoutOne() {
        consensus.becomeFollower("n2", 1);
        LoggedCommand renewal = LoggedCommand.internal(new RenewLeases(new long[] {5}, RenewLeases.ANY_POLICY));
        CompletableFuture<CommandResult> renewed =
                writes.submit(WritePriority.RENEWAL, renewal, Duration.ofSeconds(10));
        writes.runOnce();
        clock.advance(Duration.ofSeconds(6));
        assertThat(renewed).isNotDone();

        consensus.becomeFollower(null, 1);
        clock.advance(Duration.ofSeconds(1));

        assertThat(renewed).isCompletedExceptionally();
    }

    @Nested
    class OnTheLeader {
        @Test
        void aCommandCompletesWithItsOutcome() {
            consensus.becomeLeader(1);
            CompletableFuture<CommandResult> write = submit(WriteFixtures.withoutRequestId("i-1"));
            work();
            log.commitAll();
            clock.runReady();

            assertThat(write.join().outcome()).isEqualTo(new CommandOutcome.Registered(1));
        }

        @Test
        void aRejectedProposalIsRetriedUntilCommitted() {
            consensus.becomeLeader(1);
            CompletableFuture<CommandResult> write = submit(WriteFixtures.withoutRequestId("i-1"));
            for (int i = 0; i < 5; i++) {
                work();
                log.reject();
                clock.advance(Duration.ofMillis(20));
            }
            work();
            log.commitAll();
            clock.runReady();

            assertThat(write.join().outcome()).isEqualTo(new CommandOutcome.Registered(1));
            assertThat(timesProposed()).isEqualTo(6);
            assertThat(writes.entriesProposed()).isEqualTo(6);
            assertThat(writes.commandsProposed())
                    .as("with the start of the term")
                    .isEqualTo(7);
        }

        @Test
        void anIndeterminateCommandWithoutRequestIdIsNotRetried() {
            consensus.becomeLeader(1);
            CompletableFuture<CommandResult> write = submit(WriteFixtures.withoutRequestId("i-1"));
            work();
            log.lose();
            workFor(TIMEOUT);

            assertFails(write, IndeterminateOutcomeException.class);
            assertThat(timesProposed()).isEqualTo(1);
        }

        @Test
        void aCommandWithARequestIdIsRetriedAndTakesEffectOnce() {
            consensus.becomeLeader(1);
            CompletableFuture<CommandResult> write = submit(WriteFixtures.withRequestId("i-1", 1));
            work();
            log.apply(log.proposed().get(0)); // the entry commits, and only its result is lost
            log.lose();
            clock.advance(Duration.ofMillis(20));
            work();
            log.commitAll();
            clock.runReady();

            assertThat(write.join().outcome()).isEqualTo(new CommandOutcome.Registered(1));
            assertThat(log.views().current().image().leases()).hasSize(1);
        }

        @Test
        void aRenewalIsRetried() {
            consensus.becomeLeader(1);
            CompletableFuture<CommandResult> write = submit(LoggedCommand.internal(new RenewLeases(new long[] {1})));
            work();
            log.lose();
            clock.advance(Duration.ofMillis(20));
            work();
            log.commitAll();
            clock.runReady();

            assertThat(write).isCompleted();
        }

        @Test
        void aCommandThatTimesOutInTheQueueIsNeverProposed() {
            consensus.becomeUnreadyLeader(1);
            CompletableFuture<CommandResult> write = submit(WriteFixtures.withoutRequestId("i-1"));
            clock.advance(TIMEOUT);
            assertFails(write, Reason.DEADLINE_PASSED);

            consensus.becomeLeader(1);
            work();

            assertThat(timesProposed()).isZero();
        }

        @Test
        void aCommandThatTimesOutInFlightIsIndeterminate() {
            consensus.becomeLeader(1);
            CompletableFuture<CommandResult> write = submit(WriteFixtures.withoutRequestId("i-1"));
            work();
            clock.advance(TIMEOUT);

            assertFails(write, IndeterminateOutcomeException.class);
        }

        @Test
        void aFullQueueRejectsWrites() {
            for (int i = 0; i < 3; i++) {
                submit(WriteFixtures.withoutRequestId("i-" + i));
            }

            assertFails(submit(WriteFixtures.withoutRequestId("i-3")), Reason.OVERLOADED);
            assertThat(writes.depth(WritePriority.REGISTRATION)).isEqualTo(3);
            assertThat(writes.shed(WritePriority.REGISTRATION)).isOne();
        }

        @Test
        void aRetryThatFindsTheQueueFullIsRejected() {
            consensus.becomeLeader(1);
            CompletableFuture<CommandResult> write = submit(WriteFixtures.withoutRequestId("i-3"));
            work();
            log.reject();
            for (int i = 0; i < 3; i++) {
                submit(WriteFixtures.withoutRequestId("i-" + i));
            }

            clock.advance(Duration.ofMillis(20));

            assertFails(write, Reason.OVERLOADED);
        }

        @Test
        void anOverloadedMemberSuspendsExpiryOnlyWhileThisNodeLeads() {
            writes.suspendExpiry(new Suspension(SuspensionCause.CLUSTER_OVERLOAD, List.of("n3"), "n3 is behind"));
            consensus.becomeLeader(1);
            work();
            assertThat(writes.suspension().current().reason()).isEmpty();

            writes.suspendExpiry(new Suspension(SuspensionCause.CLUSTER_OVERLOAD, List.of("n2"), "n2 is behind"));
            work();
            assertThat(writes.suspension().current().reason()).contains("n2");

            consensus.becomeFollower("n2", 2);
            work();
            assertThat(writes.suspension().current().reason()).isEmpty();
        }

        @Test
        void aStoppingNodeRejectsNewWritesAndFinishesQueuedOnes() {
            consensus.becomeLeader(1);
            CompletableFuture<CommandResult> taken = submit(WriteFixtures.withoutRequestId("i-1"));

            writes.stop();

            assertFails(submit(WriteFixtures.withoutRequestId("i-2")), Reason.STOPPING);
            work();
            log.commitAll();
            clock.runReady();
            assertThat(taken).isCompleted();
        }

        @Test
        void aZeroTimeoutFailsImmediately() {
            assertFails(
                    writes.submit(WritePriority.REGISTRATION, WriteFixtures.withoutRequestId("i-1"), Duration.ZERO),
                    Reason.DEADLINE_PASSED);
        }
    }

    @Nested
    class OnAFollower {
        @Test
        void forwardsQueuedWritesInOneBatch() {
            consensus.becomeFollower("n2", 1);
            submit(WriteFixtures.withoutRequestId("i-1"));
            CompletableFuture<CommandResult> write = submit(WriteFixtures.withoutRequestId("i-2"));
            clock.advance(Duration.ofMillis(500));
            work();

            assertThat(peers.forwards()).hasSize(1);
            assertThat(peers.forwards().get(0).nodeId()).isEqualTo("n2");
            assertThat(peers.forwards().get(0).payload())
                    .hasSize(2)
                    .allSatisfy(command -> assertThat(command.remaining()).isEqualTo(Duration.ofMillis(1_500)));
            respond(0, new ForwardedOutcome(null, Reason.OVERLOADED), new ForwardedOutcome(RESULT, null));
            assertThat(write.join()).isEqualTo(RESULT);
        }

        @Test
        void retriesWithTheNextLeaderUntilTheDeadline() {
            consensus.becomeFollower("n2", 1);
            CompletableFuture<CommandResult> write = submit(WriteFixtures.withoutRequestId("i-1"));
            work();
            respond(0, new ForwardedOutcome(null, Reason.NOT_LEADER));
            consensus.becomeFollower("n3", 2);
            clock.advance(Duration.ofMillis(20));
            work();
            assertThat(peers.forwards().get(1).nodeId()).isEqualTo("n3");
            respond(1, new ForwardedOutcome(null, Reason.NOT_LEADER));

            clock.advance(TIMEOUT);

            assertFails(write, Reason.DEADLINE_PASSED);
        }

        @Test
        void aCommandWaitsForALeader() {
            consensus.becomeFollower(null, 1);
            CompletableFuture<CommandResult> write = submit(WriteFixtures.withoutRequestId("i-1"));
            work();
            assertThat(peers.forwards()).isEmpty();

            clock.advance(TIMEOUT);

            assertFails(write, Reason.NO_LEADER);
        }

        @Test
        void aMissingResponseIsIndeterminate() {
            consensus.becomeFollower("n2", 1);
            CompletableFuture<CommandResult> once = submit(WriteFixtures.withoutRequestId("i-1"));
            CompletableFuture<CommandResult> repeatable = submit(WriteFixtures.withRequestId("i-2", 1));
            work();
            peers.forwards().get(0).response().completeExceptionally(new TimeoutException());
            clock.runReady();

            assertFails(once, IndeterminateOutcomeException.class);
            assertThat(repeatable).as("is tried again").isNotDone();
            clock.advance(Duration.ofMillis(20));
            work();
            respond(1, new ForwardedOutcome(null, Reason.NOT_LEADER));
            clock.advance(TIMEOUT);
            assertFails(repeatable, IndeterminateOutcomeException.class);
        }

        @Test
        void anOutcomeThatTheLeaderDoesNotKnowIsIndeterminate() {
            consensus.becomeFollower("n2", 1);
            CompletableFuture<CommandResult> write = submit(WriteFixtures.withoutRequestId("i-1"));
            work();

            respond(0, ForwardedOutcome.INDETERMINATE);

            assertFails(write, IndeterminateOutcomeException.class);
        }

        @Test
        void waitsForASlowLeaderUntilTheLatestDeadlineOfABatch() {
            consensus.becomeFollower("n2", 1);
            var unused = writes.submit(
                    WritePriority.REGISTRATION, WriteFixtures.withoutRequestId("i-1"), Duration.ofMinutes(1));
            submit(WriteFixtures.withoutRequestId("i-2"));

            work();

            assertThat(peers.lastForwardTimeout()).hasMinutes(1);
        }

        @Test
        void commandsMissingFromAResponseAreIndeterminate() {
            consensus.becomeFollower("n2", 1);
            submit(WriteFixtures.withoutRequestId("i-1"));
            CompletableFuture<CommandResult> second = submit(WriteFixtures.withoutRequestId("i-2"));
            work();
            respond(0, new ForwardedOutcome(RESULT, null));

            assertFails(second, IndeterminateOutcomeException.class);
        }

        @Test
        void batchesWritesWhileABatchIsInFlight() {
            consensus.becomeFollower("n2", 1);
            for (int i = 0; i < 3; i++) {
                submit(WriteFixtures.withoutRequestId("i-" + i));
                work();
            }
            assertThat(peers.forwards()).hasSize(1);

            respond(0, new ForwardedOutcome(RESULT, null));

            work();
            assertThat(peers.forwards()).hasSize(2);
            assertThat(peers.forwards().get(1).payload()).hasSize(2);
        }

        @Test
        void lostBatchesDelayLaterWritesOnlyBriefly() {
            consensus.becomeFollower("n2", 1);
            for (int i = 1; i <= 20; i++) {
                submit(WriteFixtures.withoutRequestId("i-" + i));
                work();
                assertThat(peers.forwards()).hasSize(i);

                clock.advance(Duration.ofNanos(WriteBatchConfig.BATCH_DELAY_NANOS));
            }
        }

        @Test
        void batchesSentToADeadLeaderDoNotDelayWritesToTheNext() {
            consensus.becomeFollower("n2", 1);
            for (int i = 0; i < 2; i++) {
                submit(WriteFixtures.withoutRequestId("i-" + i));
                work();
            }
            assertThat(peers.forwards()).hasSize(1);

            consensus.becomeFollower("n3", 2);
            work();
            clock.runReady();
            work();

            assertThat(peers.forwards()).hasSize(2);
            assertThat(peers.forwards().get(1).nodeId()).isEqualTo("n3");
        }

        @Test
        void aNewLeaderRetriesWritesThatItForwardedToTheDeadOne() {
            consensus.becomeFollower("n2", 1);
            CompletableFuture<CommandResult> write = submit(WriteFixtures.withRequestId("i-1", 1));
            work();

            consensus.becomeLeader(2);
            work();
            log.commitAll();
            clock.advance(Duration.ofMillis(20));
            work();
            log.commitAll();
            clock.runReady();

            assertThat(write)
                    .isCompletedWithValueMatching(result -> result.outcome().equals(new CommandOutcome.Registered(1)));
        }
    }

    @Nested
    class ForwardedCommands {
        @Test
        void aFollowerRespondsNotLeaderImmediately() {
            consensus.becomeFollower("n3", 1);

            assertThat(forwarded(TIMEOUT).join()).isEqualTo(new ForwardedOutcome(null, Reason.NOT_LEADER));
        }

        @Test
        void aDivergedLeaderRejectsTheCommand() {
            consensus.becomeLeader(1);
            consensus.isTrusted(false);

            assertThat(forwarded(TIMEOUT).join()).isEqualTo(new ForwardedOutcome(null, Reason.NOT_LEADER));
            work();
            assertThat(timesProposed()).isZero();
        }

        @Test
        void aCommandIsTriedOnce() {
            consensus.becomeLeader(1);
            CompletableFuture<ForwardedOutcome> rejected = forwarded(TIMEOUT);
            work();
            log.reject();
            clock.runReady();
            assertThat(rejected.join()).isEqualTo(new ForwardedOutcome(null, Reason.NOT_LEADER));

            CompletableFuture<ForwardedOutcome> lost = forwarded(TIMEOUT);
            work();
            log.lose();
            clock.runReady();
            assertThat(lost.join()).isEqualTo(ForwardedOutcome.INDETERMINATE);

            workFor(TIMEOUT);
            assertThat(timesProposed()).isEqualTo(2);
        }

        @Test
        void aCommandCompletesWithItsOutcome() {
            consensus.becomeLeader(1);
            CompletableFuture<ForwardedOutcome> forwarded = forwarded(TIMEOUT);
            work();
            log.commitAll();
            clock.runReady();

            assertThat(forwarded.join().result())
                    .extracting(CommandResult::outcome)
                    .isEqualTo(new CommandOutcome.Registered(1));
        }

        @Test
        void aCommandPastItsDeadlineIsDropped() {
            consensus.becomeLeader(1);

            assertThat(forwarded(Duration.ZERO).join()).isEqualTo(new ForwardedOutcome(null, Reason.DEADLINE_PASSED));
            work();
            assertThat(timesProposed()).isZero();
        }

        private CompletableFuture<ForwardedOutcome> forwarded(Duration remaining) {
            return writes.submitForwarded(
                    new ForwardedCommand(WritePriority.REGISTRATION, WriteFixtures.withRequestId("i-1", 1), remaining));
        }
    }

    private CompletableFuture<CommandResult> submit(LoggedCommand command) {
        return writes.submit(WritePriority.REGISTRATION, command, TIMEOUT);
    }

    private void work() {
        while (writes.runOnce()) {
            clock.runReady();
        }
    }

    private void workFor(Duration duration) {
        for (long millis = 0; millis < duration.toMillis(); millis += 10) {
            clock.advance(Duration.ofMillis(10));
            work();
            while (log.inFlight() > 0) {
                log.commit();
            }
        }
    }

    private void respond(int forward, ForwardedOutcome... outcomes) {
        peers.forwards().get(forward).response().complete(List.of(outcomes));
        clock.runReady();
    }

    private int timesProposed() {
        List<Object> commands = new ArrayList<>();
        log.proposed().forEach(entry -> entry.commands().forEach(command -> commands.add(command.command())));
        return (int)
                commands.stream().filter(RegisterInstance.class::isInstance).count();
    }

    private static void assertFails(CompletableFuture<CommandResult> write, Reason reason) {
        assertThat(write).isDone();
        assertThatThrownBy(write::join)
                .cause()
                .isInstanceOfSatisfying(
                        NotProposedException.class,
                        failure -> assertThat(failure.reason()).isEqualTo(reason));
    }

    private static void assertFails(CompletableFuture<CommandResult> write, Class<? extends Throwable> failure) {
        assertThat(write).isDone();
        assertThatThrownBy(write::join).isInstanceOf(CompletionException.class).hasCauseInstanceOf(failure);
    }
}
