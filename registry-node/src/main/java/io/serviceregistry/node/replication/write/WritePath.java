package io.serviceregistry.node.replication.write;

import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.DeadlineTracker;
import io.serviceregistry.node.replication.EventLoopLookup;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.PeerTransport;
import io.serviceregistry.node.replication.PeerTransport.ForwardedCommand;
import io.serviceregistry.node.replication.PeerTransport.ForwardedOutcome;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.replication.suspension.Suspension;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The write path of a node: prioritized queues, and one thread that drains them into the log on the leader, or forwards them to the leader
 * on a follower.
 *
 * <p>A command that did not reach a leader is retried until its deadline. A command with an unknown outcome is retried only if it is
 * idempotent. Commands forwarded by other nodes are tried once, because the forwarding node retries them.
 */
public final class WritePath implements CommandSubmitter {
    /** Polling interval while writes are queued, because nothing signals the end of their batching delay. */
    private static final long POLL_NANOS = WriteBatchConfig.BATCH_DELAY_NANOS / 2;

    /** Polling interval of an idle follower. Only a safety net, because writes and leader changes wake the thread. */
    private static final long FOLLOWER_SLEEP_NANOS = Duration.ofSeconds(1).toNanos();

    /** Longer than a usual election, so that a renewal waits for the new leader. */
    private static final Duration LEADER_CHECK_INTERVAL = Duration.ofSeconds(1);

    private final WriteQueues queues;
    private final ViewPublisher views;
    private final Proposer proposer;
    private final WriteForwarder forwarder;
    private final Replicator replicator;
    private final ConsensusView consensus;
    private final Clock clock;
    private final ScheduledExecutorService timer;
    private final DeadlineTracker deadlines;
    private final EventLoopLookup loops;
    private final WriteBatchConfig config;
    private final LongAdder rounds = new LongAdder();
    private volatile boolean stopping;

    public WritePath(
            Replicator replicator,
            ConsensusView consensus,
            PeerTransport peers,
            ViewPublisher views,
            List<LeaderTask> tasks,
            WriteBatchConfig config,
            Clock clock,
            ScheduledExecutorService timer,
            Executor completions,
            EventLoopLookup loops) {
        this.queues = new WriteQueues(config.queueLimits(), clock::monotonicNanos);
        this.views = views;
        this.proposer = new Proposer(
                replicator, consensus, views, queues, tasks, config, clock::wallMillis, completions, this::onFailure);
        this.forwarder = new WriteForwarder(consensus, peers, queues, config, completions, this::onFailure);
        this.replicator = replicator;
        this.consensus = consensus;
        this.clock = clock;
        this.timer = timer;
        this.deadlines = new DeadlineTracker(clock, timer);
        this.loops = loops;
        this.config = config;
    }

    @Override
    public CompletableFuture<CommandResult> submit(WritePriority priority, LoggedCommand command, Duration timeout) {
        return submit(priority, command, timeout, false);
    }

    /** Submits a command that another node forwarded. The future never completes exceptionally. */
    public CompletableFuture<ForwardedOutcome> submitForwarded(ForwardedCommand forwarded) {
        if (!consensus.isLeaderReady() || !consensus.isTrusted()) {
            return CompletableFuture.completedFuture(new ForwardedOutcome(null, Reason.NOT_LEADER));
        }
        return submit(forwarded.priority(), forwarded.command(), forwarded.remaining(), true)
                .handle((result, failure) -> outcome(result, failure));
    }

    /** Suspends lease expiry for one grace period, if this node is the leader. */
    public void suspendExpiry(Suspension suspension) {
        if (consensus.isLeaderReady()) {
            proposer.suspension().start(suspension);
        }
    }

    public ExpirySuspension suspension() {
        return proposer.suspension();
    }

    /** Returns the number of writes in the queue of the given priority. */
    public int depth(WritePriority priority) {
        return queues.depth(priority);
    }

    /** Returns the number of writes of the given priority rejected by a full queue since this node started. */
    public long shed(WritePriority priority) {
        return queues.shed(priority);
    }

    /** Returns the number of log entries that this node has proposed as the leader. */
    public long entriesProposed() {
        return proposer.entriesProposed();
    }

    /** Returns the number of commands that this node has proposed as the leader. */
    public long commandsProposed() {
        return proposer.commandsProposed();
    }

    /** Runs one iteration of the proposer thread. If there is no work, blocks until a signal arrives or the next leader task is due. */
    public void runOrWait() throws InterruptedException {
        if (!runOnce()) {
            queues.awaitSignal(nextSleepNanos());
        }
        if (!proposer.isBlocked()) {
            rounds.increment();
        }
    }

    /** Returns a counter that grows about once a second or faster while the proposer thread works, even without writes or a quorum. */
    public long rounds() {
        return rounds.sum();
    }

    private long nextSleepNanos() {
        long tickNanos = config.tick().toNanos();
        if (stopping || !queues.isEmpty()) {
            return Math.min(tickNanos, POLL_NANOS);
        }
        return consensus.role() == ConsensusView.Role.LEADER
                ? proposer.nextSleepNanos(clock.monotonicNanos())
                : Math.max(tickNanos, FOLLOWER_SLEEP_NANOS);
    }

    /** Runs one iteration of the proposer thread without blocking. Returns false if there was no work. */
    public boolean runOnce() {
        long nowNanos = clock.monotonicNanos();
        if (consensus.role() == ConsensusView.Role.LEADER) {
            forwarder.abandonStaleBatches(consensus.nodeId());
            return proposer.runOnce(nowNanos);
        }
        proposer.endTerm();
        return forwarder.runOnce(nowNanos);
    }

    /** Wakes the proposer thread, for example after a leader change. May be called from any thread; does not block. */
    public void wake() {
        queues.signal();
    }

    /** Rejects new client writes from now on. Writes that are already queued are still processed. */
    public void stop() {
        stopping = true;
        wake();
    }

    private CompletableFuture<CommandResult> submit(
            WritePriority priority, LoggedCommand command, Duration timeout, boolean forwarded) {
        long deadlineNanos = clock.monotonicNanos() + timeout.toNanos();
        int bytes = replicator.sizeOf(command);
        WriteCost cost =
                WriteCost.of(priority, command.command(), bytes, views.current().image());
        PendingWrite write =
                new PendingWrite(priority, command, bytes, cost, forwarded, deadlineNanos, loops.current());
        if (stopping && !forwarded) {
            write.fail(Reason.STOPPING);
        } else if (timeout.isZero() || timeout.isNegative()) {
            write.fail(Reason.DEADLINE_PASSED);
        } else if (!queues.offer(write)) {
            write.shed();
        } else {
            deadlines.add(write.done(), timeout, () -> write.fail(timeoutReason()));
            if (command.command() instanceof RenewLeases) {
                failWithoutLeader(write);
            }
            if (priority == WritePriority.KEY_VALUE || cost.isHeavy()) {
                deadlines.add(write.done(), maxThrottled(timeout), () -> queues.shedIfThrottled(write));
            }
        }
        return write.done();
    }

    /** Fails a renewal early if this node has no leader, so that its client has time to try another node. */
    private void failWithoutLeader(PendingWrite renewal) {
        deadlines.add(renewal.done(), LEADER_CHECK_INTERVAL, () -> {
            if (consensus.leaderId().isEmpty()) {
                renewal.fail(Reason.NO_LEADER);
            } else {
                failWithoutLeader(renewal);
            }
        });
    }

    /** Returns how long a write may wait for a limit. The rest of its timeout is left for the commit, so that its outcome is known. */
    private static Duration maxThrottled(Duration timeout) {
        return Duration.ofNanos(Math.min(WriteQueues.MAX_THROTTLED.toNanos(), timeout.toNanos() / 4 * 3));
    }

    private Reason timeoutReason() {
        return consensus.leaderId().isEmpty() ? Reason.NO_LEADER : Reason.DEADLINE_PASSED;
    }

    private void onFailure(PendingWrite write, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        boolean again = cause instanceof NotProposedException notProposed
                ? write.onNotProposed(notProposed.reason())
                : write.onIndeterminate();
        if (again) {
            var unused = timer.schedule(
                    () -> {
                        if (!queues.offer(write)) {
                            write.shed();
                        }
                    },
                    config.retryDelay().toNanos(),
                    TimeUnit.NANOSECONDS);
        }
    }

    private static ForwardedOutcome outcome(@Nullable CommandResult result, @Nullable Throwable failure) {
        if (result != null) {
            return new ForwardedOutcome(result, null);
        }
        return failure instanceof NotProposedException notProposed
                ? new ForwardedOutcome(null, notProposed.reason())
                : ForwardedOutcome.INDETERMINATE;
    }
}
