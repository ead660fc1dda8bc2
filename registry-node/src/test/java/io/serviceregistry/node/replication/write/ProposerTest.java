package io.serviceregistry.node.replication.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.lease.LeaseExpirer;
import io.serviceregistry.node.lease.OverrideAndGrantExpirer;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.replication.suspension.Suspension;
import io.serviceregistry.node.replication.suspension.SuspensionCause;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import io.serviceregistry.node.testkit.ManualReplicator;
import io.serviceregistry.node.testkit.WriteFixtures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProposerTest {
    private static final Duration BATCH_DELAY = Duration.ofNanos(WriteBatchConfig.BATCH_DELAY_NANOS);
    private static final Duration TICK = Duration.ofMillis(50);
    private static final long WALL_MILLIS = 1_700_000_000_000L;
    private static final Command TASK_COMMAND = new EndDue(7);

    private final ManualClock clock = new ManualClock();
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3");
    private final ManualReplicator log = new ManualReplicator();
    private final WriteQueues queues = new WriteQueues(WriteQueueLimits.DEFAULT, () -> 0);
    private final RecordingTask task = new RecordingTask();
    private final List<PendingWrite> failed = new ArrayList<>();
    private Proposer proposer = proposer(ClusterSettings.DEFAULT);

    @Test
    void announcesACommitOnlyIfACallOnAnotherNodeMayWaitForIt() {
        consensus.becomeLeader(4);

        assertThat(announces(new RenewLeases(new long[] {1}))).isFalse();
        assertThat(announces(new Barrier())).isTrue();
        assertThat(announces(new ReleaseLock(new QualifiedName("default", "lock"), 1)))
                .isTrue();
        assertThat(announces(new CloseSession("default", 1))).isTrue();
    }

    private boolean announces(Command command) {
        offered(WritePriority.LEAVE, command);
        runRound();
        consensus.setCommitIndex(consensus.commitIndex() + 1);
        log.commit();
        return consensus.announcedIndex() == consensus.commitIndex();
    }

    @Nested
    class Terms {
        @Test
        void theFirstEntryRecordsTheStartOfTheTerm() {
            PendingWrite write = offered(WritePriority.RENEWAL, new RenewLeases(new long[] {1}));
            consensus.becomeLeader(4);

            assertThat(runRound()).isTrue();

            assertThat(log.lastCommands()).containsExactly(new BeginTerm(4), new RenewLeases(new long[] {1}));
            assertThat(proposer.entriesProposed()).isEqualTo(1);
            assertThat(proposer.commandsProposed()).isEqualTo(2);
            assertThat(log.proposed().get(0).proposerTerm()).isEqualTo(4);
            log.commit();
            assertThat(write.done().join().outcome())
                    .as("the result is this command's, not that of the term's beginning")
                    .isInstanceOf(CommandOutcome.Renewed.class);
        }

        @Test
        void adoptsTheLeadersSettingsFirst() {
            ClusterSettings settings = new ClusterSettings(2_000, 600_000, 10, 10, 10, 100, 5, 1_000);
            proposer = proposer(settings);
            consensus.becomeLeader(4);
            runRound();

            assertThat(log.lastCommands()).containsExactly(new AdoptSettings(settings), new BeginTerm(4));
            log.commit();
            assertThat(log.views().current().image().scalars().graceUntilMillis())
                    .as("the grace is that of the new settings")
                    .isEqualTo(2_000);
        }

        @Test
        void proposesNothingUntilTheLeaderIsReady() {
            consensus.becomeUnreadyLeader(4);
            assertThat(runRound()).isFalse();

            consensus.becomeLeader(4);
            consensus.setTerm(5);
            assertThat(runRound()).as("ready for an older term only").isFalse();
            assertThat(log.proposed()).isEmpty();
        }

        @Test
        void repeatsTheTermStartIfNotAppliedWithinASecond() {
            consensus.becomeLeader(4);
            runRound();
            log.lose();

            clock.advance(Duration.ofMillis(990));
            assertThat(runRound()).isFalse();
            clock.advance(Duration.ofMillis(20));
            runRound();

            assertThat(log.lastCommands()).containsExactly(new BeginTerm(4));
        }

        @Test
        void isBlockedOnlyIfALaterEntryOvertakesThoseInFlight() {
            consensus.becomeLeader(4);
            fillPipeline();
            clock.advance(Duration.ofSeconds(1));
            runRound();
            assertThat(proposer.isBlocked()).as("waits for the quorum").isFalse();

            log.commitAll();
            fillPipeline();
            assertThat(proposer.isBlocked()).as("the applied entry is older").isFalse();

            log.forgetAll();
            clock.advance(Duration.ofSeconds(1));
            runRound();
            log.commit();
            assertThat(proposer.isBlocked()).isTrue();

            proposer.endTerm();
            assertThat(proposer.isBlocked()).isFalse();
        }

        @Test
        void startsATermWhileOlderEntriesAreInFlight() {
            consensus.becomeLeader(4);
            fillPipeline();
            consensus.becomeLeader(6);
            offered(WritePriority.REGISTRATION, new Barrier());

            assertThat(runRound()).as("an old term's entries take no room").isTrue();

            assertThat(log.lastCommands()).containsExactly(new BeginTerm(6), new Barrier());
        }

        @Test
        void startsAndStopsLeaderTasksOncePerTerm() {
            consensus.becomeLeader(4);
            runRound();
            runRound();
            assertThat(task.startedTerms).containsExactly(4L);

            proposer.endTerm();
            proposer.endTerm();
            assertThat(task.ended).isEqualTo(1);

            consensus.becomeLeader(5);
            runRound();
            assertThat(task.startedTerms).containsExactly(4L, 5L);
        }

        @Test
        void aSuspensionOfExpiryEndsWithTheTerm() {
            consensus.becomeLeader(4);
            proposer.suspension()
                    .start(new Suspension(SuspensionCause.CLUSTER_OVERLOAD, List.of("n2"), "n2 is behind"));
            runRound();
            assertThat(proposer.suspension().current().reason()).contains("n2");

            proposer.endTerm();

            assertThat(proposer.suspension().current().reason()).isEmpty();
            assertThat(proposer.suspension().elapse(TICK.toNanos())).isEqualTo(TICK.toNanos());
        }

        @Test
        void neverPassesTasksAViewOlderThanAtTermStart() {
            consensus.becomeLeader(4);
            task.onBegin = () -> log.apply(0, WriteFixtures.register("i-1", 10_000, 0));

            runRound();

            assertThat(task.seen.image().leases()).hasSize(1);
        }
    }

    @Nested
    class LeaderTasks {
        @Test
        void taskCommandsFollowQueuedRenewals() {
            lead();
            clock.advance(TICK);
            task.due = List.of(TASK_COMMAND);
            offered(WritePriority.REGISTRATION, new Barrier());
            offered(WritePriority.RENEWAL, new RenewLeases(new long[] {1}));
            runRound();

            assertThat(log.lastCommands())
                    .containsExactly(new RenewLeases(new long[] {1}), new Barrier(), TASK_COMMAND);
        }

        @Test
        void canDelayWritesUntilTheirCommandIsApplied() {
            lead();
            clock.advance(TICK);
            task.due = List.of(TASK_COMMAND);
            task.delaysWrites = true;
            offered(WritePriority.REGISTRATION, new Barrier());
            runRound();
            assertThat(log.lastCommands()).containsExactly(TASK_COMMAND);
            log.commit();

            task.delaysWrites = false;
            runRound();

            assertThat(log.lastCommands()).containsExactly(new Barrier());
        }

        @Test
        void canRunAloneUntilTheirCommandIsApplied() {
            RecordingTask other = new RecordingTask();
            other.due = List.of(new EndDue(1));
            task.due = List.of(TASK_COMMAND);
            task.runsAlone = true;
            proposer = proposer(ClusterSettings.DEFAULT, other, task);
            lead();
            clock.advance(TICK);
            offered(WritePriority.REGISTRATION, new Barrier());
            runRound();
            assertThat(log.lastCommands()).containsExactly(TASK_COMMAND);
            assertThat(other.polls).isZero();
            log.commit();

            task.due = List.of();
            task.runsAlone = false;
            clock.advance(TICK);
            runRound();

            assertThat(log.lastCommands()).containsExactly(new Barrier(), new EndDue(1));
        }

        @Test
        void arePolledAtTermStartAndOncePerTick() {
            consensus.becomeLeader(1);
            for (int i = 0; i < 100; i++) {
                runRound();
                log.commitAll();
                clock.advance(Duration.ofMillis(10));
            }

            assertThat(task.polls).isEqualTo(20);
        }

        @Test
        void aBacklogGoesIntoTheNextEntryAfterQueuedWrites() {
            lead();
            clock.advance(TICK);
            task.due = List.of(TASK_COMMAND);
            task.hasMore = true;
            runRound();
            offered(WritePriority.RENEWAL, new RenewLeases(new long[] {1}));

            assertThat(runRound()).isTrue();

            assertThat(log.lastCommands()).containsExactly(new RenewLeases(new long[] {1}), TASK_COMMAND);
        }

        @Test
        void aTaskWithABacklogIsPolledAgainImmediately() {
            lead();
            clock.advance(TICK);
            task.hasMore = true;

            assertThat(runRound()).as("there is something to do").isTrue();
            assertThat(log.inFlight()).isZero();
            assertThat(runRound()).isTrue();
            task.hasMore = false;
            assertThat(runRound()).isFalse();
        }

        @Test
        void aBacklogRespectsTheInFlightLimit() {
            lead();
            clock.advance(TICK);
            task.hasMore = true;
            fillPipeline();
            int polls = task.polls;

            assertThat(runRound()).isFalse();

            assertThat(task.polls).isEqualTo(polls);
        }

        @Test
        void receiveTheRegistryTimeOfTheirEntry() {
            lead();
            clock.advance(TICK);
            task.due = List.of(TASK_COMMAND);
            runRound();

            assertThat(task.seenMillis).isEqualTo(lastEntry().timeMillis()).isEqualTo(50);
        }
    }

    @Nested
    class RegistryTime {
        @Test
        void isReplicatedWithinHalfASecondWhileALeaseExists() {
            offered(WritePriority.REGISTRATION, WriteFixtures.register("i-1", 10_000, 0));
            lead();

            assertThat(millisBetweenEntries()).isBetween(350L, 500L);
        }

        @Test
        void isReplicatedOnceASecondWithoutLeases() {
            lead();

            assertThat(millisBetweenEntries()).isBetween(950L, 1_100L);
        }

        private long millisBetweenEntries() {
            int before = log.proposed().size();
            int ticks = 0;
            while (log.proposed().size() < before + 5) {
                clock.advance(TICK);
                ticks++;
                runRound();
                log.commitAll();
            }
            return ticks * TICK.toMillis() / 5;
        }

        @Test
        void stopsWhileNothingCommits() {
            lead();
            for (int i = 0; i < 200; i++) {
                clock.advance(TICK);
                offered(WritePriority.REGISTRATION, new Barrier());
                runRound();
            }

            assertThat(lastEntry().timeMillis()).isLessThanOrEqualTo(1_000);
        }
    }

    /** Each fsync takes seconds and covers the entries proposed before it started. The client has one renewal in flight at a time. */
    @ParameterizedTest
    @ValueSource(ints = {2, 10})
    void aSlowDiskDoesNotExpireARenewedLease(int fsyncSeconds) {
        LeaseExpirer expirer = new LeaseExpirer();
        log.listen(changes -> expirer.onChanges(List.of(changes), log.views().current()));
        proposer = proposer(ClusterSettings.DEFAULT, expirer);
        lead();
        log.apply(
                0,
                WriteFixtures.register("renewed", 5_000, InstanceSpec.NEVER_REMOVE),
                WriteFixtures.register("silent", 5_000, InstanceSpec.NEVER_REMOVE));
        List<String> lapsed = new ArrayList<>();
        log.listen(changes -> changes.changes().stream()
                .filter(change -> change.reason() == ChangeReason.LAPSED)
                .forEach(change -> lapsed.add(change.key().instanceId())));

        long sent = 0;
        for (int fsync = 0; fsync < 60; fsync++) {
            int covered = log.inFlight();
            for (long tick = 0; tick < Duration.ofSeconds(fsyncSeconds).dividedBy(TICK); tick++) {
                clock.advance(TICK);
                runRound();
            }
            for (int i = 0; i < covered; i++) {
                log.commit();
            }
            if (log.views().current().findLease(1).orElseThrow().renewals() == sent) {
                offered(WritePriority.RENEWAL, new RenewLeases(new long[] {1}));
                sent++;
            }
        }

        assertThat(lapsed).containsExactly("silent");
    }

    @Test
    void batchesWritesUntilThePreviousEntryCommitsOrIsSlow() {
        lead();
        offered(WritePriority.REGISTRATION, new Barrier());
        assertThat(runRound()).as("a lone write waits for nobody").isTrue();
        for (int i = 0; i < 3; i++) {
            offered(WritePriority.REGISTRATION, new Barrier());
            assertThat(runRound()).isFalse();
        }

        log.commit();
        assertThat(runRound()).isTrue();
        assertThat(log.lastCommands()).hasSize(3);

        offered(WritePriority.RENEWAL, new Barrier());
        clock.advance(BATCH_DELAY.minusNanos(1));
        assertThat(runRound()).isFalse();
        clock.advance(Duration.ofNanos(1));
        assertThat(runRound()).isTrue();
    }

    @Test
    void addsTheWallClockTimeOnlyToCommands() {
        lead();
        offered(WritePriority.REGISTRATION, new Barrier());
        runRound();
        assertThat(lastEntry().wallMillis()).isEqualTo(WALL_MILLIS);
        log.commit();

        clock.advance(Duration.ofSeconds(1));
        runRound();
        assertThat(lastEntry().commands()).isEmpty();
        assertThat(lastEntry().wallMillis()).isZero();
    }

    @Test
    void neverHasMoreThanAFewEntriesInFlight() {
        lead();
        fillPipeline();
        offered(WritePriority.RENEWAL, new Barrier());
        assertThat(runRound()).isFalse();
        assertThat(queues.depth(WritePriority.RENEWAL)).isEqualTo(1);

        log.commit();

        assertThat(runRound()).isTrue();
        assertThat(log.inFlight()).isEqualTo(4);
    }

    @Test
    void proposesTheFirstExtraEntryOneSecondAfterThePipelineIsFull() {
        lead();
        fillPipeline();
        clock.advance(Duration.ofMillis(999).minus(BATCH_DELAY));
        runRound();
        assertThat(log.inFlight()).isEqualTo(4);

        clock.advance(Duration.ofMillis(1));
        runRound();

        assertThat(log.inFlight()).isEqualTo(5);
        assertThat(proposer.entriesProposed()).isEqualTo(log.proposed().size());
    }

    @Test
    void proposesAnExtraEmptyEntryEachSecondWhileNothingCommits() {
        lead();
        fillPipeline();
        offered(WritePriority.RENEWAL, new Barrier());
        for (int i = 0; i < 50; i++) {
            clock.advance(Duration.ofMillis(100));
            runRound();
        }
        assertThat(log.inFlight()).isEqualTo(4 + 5);
        assertThat(lastEntry()).isEqualTo(new LogEntry(1, 0, List.of()));

        log.commit();

        assertThat(runRound()).isTrue();
        assertThat(log.lastCommands()).containsExactly(new Barrier());
    }

    @Nested
    class WithALease {
        @BeforeEach
        void outlastTheFirstGracePeriod() {
            lead();
            offered(WritePriority.REGISTRATION, Fixtures.register("payments/i-1"));
            run(Duration.ofSeconds(10), log::commitAll);
        }

        @Test
        void stopsRegistryTimeForAGracePeriodAfterAPause() {
            run(TICK, log::commitAll);
            clock.advance(Duration.ofSeconds(1));
            run(Duration.ofMillis(500), log::commitAll);

            assertThat(registryMillisDuring(Duration.ofMillis(4_400))).isLessThanOrEqualTo(5);
            assertThat(proposer.suspension().current().reason()).contains("stalled");
            assertThat(registryMillisDuring(Duration.ofSeconds(2))).isGreaterThan(1_400);
        }

        @Test
        void stopsRegistryTimeForAGracePeriodAfterNothingCommitted() {
            run(Duration.ofSeconds(30), () -> {});
            run(Duration.ofMillis(500), log::commitAll);

            assertThat(registryMillisDuring(Duration.ofMillis(4_400))).isLessThanOrEqualTo(5);
            assertThat(registryMillisDuring(Duration.ofSeconds(2))).isGreaterThan(1_400);
        }

        @Test
        void grantsNoGracePeriodAfterAShortPause() {
            for (int ticks = 1; ticks <= 10; ticks++) {
                clock.advance(Duration.ofMillis(900));
                run(TICK.multipliedBy(ticks), log::commitAll);
            }

            assertThat(proposer.suspension().total()).isZero();
        }

        @Test
        void theTimeAsAFollowerIsNoStall() {
            proposer.endTerm();
            clock.advance(Duration.ofMinutes(1));

            consensus.becomeLeader(3);
            run(Duration.ofSeconds(1), log::commitAll);

            assertThat(proposer.suspension().total()).isZero();
        }

        private long registryMillisDuring(Duration duration) {
            long beforeMillis = log.views().current().image().timeMillis();
            run(duration, log::commitAll);
            return log.views().current().image().timeMillis() - beforeMillis;
        }

        private void run(Duration duration, Runnable afterRound) {
            for (long i = 0; i < duration.dividedBy(TICK); i++) {
                clock.advance(TICK);
                runRound();
                afterRound.run();
            }
        }
    }

    @Nested
    class WithDivergedState {
        @Test
        void leavesWritesQueuedForAnotherLeader() {
            lead();
            PendingWrite write = offered(WritePriority.RENEWAL, new Barrier());
            consensus.isTrusted(false);
            runRound();

            assertThat(log.inFlight()).isZero();
            assertThat(queues.depth(WritePriority.RENEWAL)).isEqualTo(1);
            assertThat(write.done()).isNotDone();

            consensus.isTrusted(true);
            runRound();
            assertThat(log.lastCommands()).containsExactly(new Barrier());
        }

        @Test
        void runsOnlyTasksThatAllowADivergedState() {
            lead();
            consensus.isTrusted(false);
            task.due = List.of(TASK_COMMAND);
            clock.advance(TICK);
            assertThat(runRound()).isFalse();
            assertThat(task.polls).as("looks since it is not trusted").isEqualTo(1);

            task.goesOnUntrusted = true;
            clock.advance(TICK);
            assertThat(runRound()).isTrue();
            assertThat(log.lastCommands()).containsExactly(TASK_COMMAND);
        }

        @Test
        void expiresNoOverride() {
            proposer = proposer(ClusterSettings.DEFAULT, new OverrideAndGrantExpirer());
            lead();
            assertThat(runRound()).as("the task has no backlog").isFalse();
            log.apply(0, Fixtures.override("pay/i-1", DeclaredInstanceStatus.DOWN, 500));
            log.apply(1_000);
            clock.advance(TICK);

            consensus.isTrusted(false);
            assertThat(runRound()).isFalse();

            consensus.isTrusted(true);
            clock.advance(TICK);
            runRound();
            assertThat(log.lastCommands()).containsExactly(new EndDue(1));
        }

        @Test
        void proposesAnEntryEachSecondSoThatTheStatesAreComparedAgain() {
            lead();
            consensus.isTrusted(false);
            clock.advance(Duration.ofMillis(999));
            assertThat(runRound()).isFalse();

            clock.advance(Duration.ofMillis(1));

            assertThat(runRound()).isTrue();
            assertThat(log.inFlight()).isOne();
        }

        @Test
        void doesNotAdvanceRegistryTime() {
            lead();
            clock.advance(Duration.ofMillis(100));
            runRound();
            log.commitAll();
            long before = log.views().current().image().timeMillis();
            consensus.isTrusted(false);
            for (int i = 0; i < 100; i++) {
                clock.advance(TICK);
                runRound();
                log.commitAll();
            }

            assertThat(log.views().current().image().timeMillis()).isEqualTo(before);
            assertThat(lastEntry().commands())
                    .as("the log goes on, one entry a second")
                    .isEmpty();
        }
    }

    @Test
    void reportsTheWritesOfFailedProposals() {
        lead();
        PendingWrite first = offered(WritePriority.RENEWAL, new Barrier());
        runRound();
        clock.advance(BATCH_DELAY);
        PendingWrite second = offered(WritePriority.RENEWAL, new Barrier());
        runRound();

        log.reject();
        log.lose();

        assertThat(failed).containsExactly(first, second);
    }

    private void lead() {
        consensus.becomeLeader(1);
        runRound();
        log.commitAll();
    }

    private void fillPipeline() {
        while (log.inFlight() < 4) {
            offered(WritePriority.REGISTRATION, new Barrier());
            assertThat(runRound()).isTrue();
            clock.advance(BATCH_DELAY);
        }
    }

    @Nested
    class IdleLeader {
        private static final Duration IDLE = Duration.ofNanos(Proposer.IDLE_ENTRY_NANOS);

        @Test
        void withoutLeasesSleepsUntilItsNextEntryAndLosesNoTime() {
            becomeIdle(IDLE);
            long before = lastEntry().timeMillis();

            assertThat(proposer.nextSleepNanos(clock.monotonicNanos())).isEqualTo(IDLE.toNanos());
            clock.advance(IDLE);
            runRound();

            assertThat(lastEntry().timeMillis()).isEqualTo(before + IDLE.toMillis());
        }

        @Test
        void withALeaseReadsItsClockEveryTick() {
            var unused = offered(WritePriority.REGISTRATION, Fixtures.register("payments/i-1"));
            becomeIdle(Duration.ofNanos(Proposer.TIME_ENTRY_NANOS));

            assertThat(proposer.nextSleepNanos(clock.monotonicNanos())).isEqualTo(TICK.toNanos());
        }

        private void becomeIdle(Duration untilEmptyEntry) {
            consensus.becomeLeader(1);
            runRound();
            log.commit();
            clock.advance(untilEmptyEntry);
            runRound();
            log.commit();
            assertThat(lastEntry().commands()).isEmpty();
        }
    }

    private boolean runRound() {
        return proposer.runOnce(clock.monotonicNanos());
    }

    private LogEntry lastEntry() {
        return log.proposed().get(log.proposed().size() - 1);
    }

    private PendingWrite offered(WritePriority priority, Command command) {
        PendingWrite write =
                new PendingWrite(priority, LoggedCommand.internal(command), 10, WriteCost.FIXED, false, 0, null);
        assertThat(queues.offer(write)).isTrue();
        return write;
    }

    private Proposer proposer(ClusterSettings settings) {
        return proposer(settings, task);
    }

    private Proposer proposer(ClusterSettings settings, LeaderTask... tasks) {
        return new Proposer(
                log,
                consensus,
                log.views(),
                queues,
                List.of(tasks),
                WriteBatchConfig.of(TICK, WriteQueueLimits.DEFAULT, settings),
                () -> WALL_MILLIS,
                Runnable::run,
                (write, failure) -> failed.add(write));
    }

    private static final class RecordingTask implements LeaderTask {
        private final List<Long> startedTerms = new ArrayList<>();
        private int ended;
        private int polls;
        private List<Command> due = List.of();
        private Runnable onBegin = () -> {};
        private boolean goesOnUntrusted;
        private boolean hasMore;
        private boolean delaysWrites;
        private boolean runsAlone;
        private CatalogView seen = new CatalogView(StateImage.empty());
        private long seenMillis;

        @Override
        public void beginTerm(long term, Supplier<CatalogView> current) {
            startedTerms.add(term);
            onBegin.run();
        }

        @Override
        public List<Command> dueCommands(CatalogView view, long timeMillis) {
            polls++;
            seen = view;
            seenMillis = timeMillis;
            return due;
        }

        @Override
        public boolean hasMore() {
            return hasMore;
        }

        @Override
        public boolean runsWhenDiverged() {
            return goesOnUntrusted;
        }

        @Override
        public boolean delaysWrites(CatalogView view) {
            return delaysWrites;
        }

        @Override
        public boolean runsAlone(CatalogView view) {
            return runsAlone;
        }

        @Override
        public void endTerm() {
            ended++;
        }
    }
}
