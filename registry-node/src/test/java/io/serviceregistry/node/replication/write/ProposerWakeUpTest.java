package io.serviceregistry.node.replication.write;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.replication.EventLoopLookup;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualConsensus;
import io.serviceregistry.node.testkit.ManualPeers;
import io.serviceregistry.node.testkit.ManualReplicator;
import io.serviceregistry.node.testkit.ManualScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the proposer thread sleeps while it has no work, and wakes up for each kind of work. A tick takes an hour of real time. */
class ProposerWakeUpTest {
    private static final Duration TICK = Duration.ofHours(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final ManualClock clock = new ManualClock();
    private final ManualScheduler scheduler = new ManualScheduler(clock);
    private final ManualConsensus consensus = new ManualConsensus("n1", "n1", "n2", "n3");
    private final ManualReplicator log = new ManualReplicator();
    private final ManualPeers peers = new ManualPeers();
    private final WriteQueues queues = new WriteQueues(WriteQueueLimits.DEFAULT, clock::monotonicNanos);
    private final List<Thread> threads = new ArrayList<>();

    @AfterEach
    void stopThreads() {
        threads.forEach(Thread::interrupt);
    }

    @Nested
    class WholePath {
        private final WritePath writes = path(TICK);

        @Test
        void anIdleFollowerSleepsUntilAWriteArrives() {
            Future<?> round = runUntilAsleep(writes::runOrWait);
            assertThat(round).isNotDone();

            submit();

            assertThat(round).succeedsWithin(TIMEOUT);
        }

        @Test
        void stoppingEndsTheSleep() {
            Future<?> round = runUntilAsleep(writes::runOrWait);

            writes.stop();

            assertThat(round).succeedsWithin(TIMEOUT);
        }

        @Test
        void aRoundThatHadWorkIsFollowedByAnotherOne() {
            consensus.becomeFollower("n2", 1);
            submit();
            assertThat(writes.runOnce()).isTrue();

            consensus.becomeLeader(2);
            assertThat(writes.runOnce()).isTrue();
        }

        /** If the leader slept for a second, as a follower does, these rounds would take 100 seconds. */
        @Test
        @Timeout(60)
        void aLeaderWithALeaseWakesUpEveryTick() throws InterruptedException {
            WritePath leader = path(Duration.ofMillis(1));
            log.apply(0, Fixtures.register("pay/i-1"));
            consensus.becomeLeader(1);

            for (int i = 0; i < 100; i++) {
                leader.runOrWait();
            }
        }

        private void submit() {
            var unused = writes.submit(WritePriority.READ, LoggedCommand.internal(new Barrier()), TIMEOUT);
        }

        private WritePath path(Duration tick) {
            return new WritePath(
                    log,
                    consensus,
                    peers,
                    log.views(),
                    List.of(),
                    config(tick),
                    clock,
                    scheduler,
                    scheduler,
                    EventLoopLookup.NONE);
        }
    }

    @Nested
    class ACommit {
        private final Proposer proposer = new Proposer(
                log,
                consensus,
                log.views(),
                queues,
                List.of(),
                config(TICK),
                clock::wallMillis,
                Runnable::run,
                (write, failure) -> {});

        @BeforeEach
        void lead() {
            consensus.becomeLeader(1);
            proposer.runOnce(clock.monotonicNanos());
            log.commit();
            clock.advance(TICK.minusMillis(1));
        }

        @Test
        void wakesNothingIfNothingWaitsForIt() throws InterruptedException {
            propose(WriteCost.FIXED);

            assertThat(wakesTheThread(log::commit)).isFalse();
        }

        @Test
        void wakesTheThreadForQueuedWrites() throws InterruptedException {
            propose(WriteCost.FIXED);
            offer(WriteCost.FIXED);

            assertThat(wakesTheThread(log::commit)).isTrue();
        }

        @Test
        void wakesTheThreadForLeaderTasksThatBecameDue() throws InterruptedException {
            propose(WriteCost.FIXED);
            clock.advance(Duration.ofMillis(1));
            assertThat(proposer.runOnce(clock.monotonicNanos())).isFalse();

            assertThat(wakesTheThread(log::commit)).isTrue();
        }

        @Test
        void wakesTheThreadToMeasureAHeavyCommand() throws InterruptedException {
            propose(new WriteCost(WriteCost.Kind.HEAVY, WriteCost.MAX_LIGHT_ROWS + 1));

            assertThat(wakesTheThread(log::commit)).isTrue();
        }

        private void propose(WriteCost cost) {
            offer(cost);
            assertThat(proposer.runOnce(clock.monotonicNanos())).isTrue();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theLeadersResponseWakesAFollowerOnlyForQueuedWrites(boolean queued) throws InterruptedException {
        WriteForwarder forwarder =
                new WriteForwarder(consensus, peers, queues, config(TICK), Runnable::run, (write, failure) -> {});
        consensus.becomeFollower("n2", 1);
        offer(WriteCost.FIXED);
        forwarder.runOnce(clock.monotonicNanos());
        if (queued) {
            offer(WriteCost.FIXED);
        }

        assertThat(wakesTheThread(() -> peers.forwards().get(0).response().complete(List.of())))
                .isEqualTo(queued);
    }

    @Test
    void aWriteThatArrivesJustBeforeTheSleepIsNotMissed() throws InterruptedException {
        assertThat(wakesTheThread(() -> offer(WriteCost.FIXED))).isTrue();
    }

    private void offer(WriteCost cost) {
        queues.offer(
                new PendingWrite(WritePriority.READ, LoggedCommand.internal(new Barrier()), 10, cost, false, 0, null));
    }

    /** Discards earlier signals, and returns true if the event keeps the thread from sleeping. */
    private boolean wakesTheThread(Runnable event) throws InterruptedException {
        queues.awaitSignal(0);
        event.run();
        return runUntilAsleep(() -> queues.awaitSignal(TICK.toNanos())).isDone();
    }

    /** Starts a call on another thread, and returns once that thread sleeps or the call has ended. */
    private Future<?> runUntilAsleep(BlockingCall call) {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            call.run();
            return true;
        });
        Thread thread = new Thread(task, "propose");
        threads.add(thread);
        thread.start();
        await().pollInterval(Duration.ofMillis(1))
                .until(() -> task.isDone() || thread.getState() == Thread.State.TIMED_WAITING);
        return task;
    }

    private static WriteBatchConfig config(Duration tick) {
        return WriteBatchConfig.of(tick, WriteQueueLimits.DEFAULT, ClusterSettings.DEFAULT);
    }

    private interface BlockingCall {
        void run() throws InterruptedException;
    }
}
