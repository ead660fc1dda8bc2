package io.serviceregistry.node.replication;

import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.Peers.ForwardedCommand;
import io.serviceregistry.node.replication.Peers.ForwardedOutcome;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The write path of a node: prioritized queues, and one thread that drains them into the log on the leader, or forwards them to the leader
 * on a follower.
 *
 * <p>A command that did not reach a leader is retried until its deadline. A command with an unknown outcome is retried only if it is
 * idempotent. Commands forwarded by other nodes are tried once, because the forwarding node retries them.
 */
public final class WritePath implements Writes {
    /** Polling interval while writes are queued, because nothing signals the end of their batching delay. */
    private static final long LOOK_AGAIN_NANOS = WriteConfig.GATHER_NANOS / 2;

    /** Polling interval of an idle follower. Only a safety net, because writes and leader changes wake the thread. */
    private static final long FOLLOWER_SLEEP_NANOS = Duration.ofSeconds(1).toNanos();

    private final Lanes lanes;
    private final Proposer proposer;
    private final Forwarder forwarder;
    private final Replicator replicator;
    private final ConsensusView consensus;
    private final Clock clock;
    private final ScheduledExecutorService timer;
    private final Deadlines deadlines;
    private final EventLoops loops;
    private final WriteConfig config;
    private volatile boolean stopping;

    public WritePath(
            Replicator replicator,
            ConsensusView consensus,
            Peers peers,
            Views views,
            List<LeaderDuty> duties,
            WriteConfig config,
            Clock clock,
            ScheduledExecutorService timer,
            Executor completions,
            EventLoops loops) {
        this.lanes = new Lanes(config.lanes());
        this.proposer = new Proposer(
                replicator, consensus, views, lanes, duties, config, clock::wallMillis, completions, this::onFailure);
        this.forwarder = new Forwarder(consensus, peers, lanes, config, completions, this::onFailure);
        this.replicator = replicator;
        this.consensus = consensus;
        this.clock = clock;
        this.timer = timer;
        this.deadlines = new Deadlines(clock, timer);
        this.loops = loops;
        this.config = config;
    }

    @Override
    public CompletableFuture<Result> submit(Lane lane, LoggedCommand command, Duration budget) {
        return submit(lane, command, budget, false);
    }

    /** Submits a command that another node forwarded. The future never completes exceptionally. */
    public CompletableFuture<ForwardedOutcome> submitForwarded(ForwardedCommand forwarded) {
        if (!consensus.isLeaderReady() || !consensus.isTrusted()) {
            return CompletableFuture.completedFuture(new ForwardedOutcome(null, Reason.NOT_LEADER));
        }
        return submit(forwarded.lane(), forwarded.command(), forwarded.remaining(), true)
                .handle((result, failure) -> outcome(result, failure));
    }

    /** Returns the number of writes in the queue of the given priority. */
    public int depth(Lane lane) {
        return lanes.depth(lane);
    }

    /** Returns the number of writes of the given priority rejected by a full queue since this node started. */
    public long shed(Lane lane) {
        return lanes.shed(lane);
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
    public void turn() throws InterruptedException {
        if (!work()) {
            lanes.awaitSignal(planSleep());
        }
    }

    private long planSleep() {
        long tickNanos = config.tick().toNanos();
        if (stopping || !lanes.isEmpty()) {
            return Math.min(tickNanos, LOOK_AGAIN_NANOS);
        }
        return consensus.role() == ConsensusView.Role.LEADER
                ? proposer.planSleep(clock.monotonicNanos())
                : Math.max(tickNanos, FOLLOWER_SLEEP_NANOS);
    }

    /** Runs one iteration of the proposer thread without blocking. Returns false if there was no work. */
    public boolean work() {
        long nowNanos = clock.monotonicNanos();
        if (consensus.role() == ConsensusView.Role.LEADER) {
            forwarder.giveUp(consensus.nodeId());
            return proposer.turn(nowNanos);
        }
        proposer.endTerm();
        return forwarder.turn(nowNanos);
    }

    /** Wakes the proposer thread, for example after a leader change. May be called from any thread; does not block. */
    public void wake() {
        lanes.signal();
    }

    /** Rejects new client writes from now on. Writes that are already queued are still processed. */
    public void stop() {
        stopping = true;
        wake();
    }

    private CompletableFuture<Result> submit(Lane lane, LoggedCommand command, Duration budget, boolean forwarded) {
        long deadlineNanos = clock.monotonicNanos() + budget.toNanos();
        PendingWrite write =
                new PendingWrite(lane, command, replicator.sizeOf(command), forwarded, deadlineNanos, loops.current());
        if (stopping && !forwarded) {
            write.fail(Reason.STOPPING);
        } else if (budget.isZero() || budget.isNegative()) {
            write.fail(Reason.DEADLINE_PASSED);
        } else if (!lanes.offer(write)) {
            write.fail(Reason.OVERLOADED);
        } else {
            deadlines.add(write.done(), budget, () -> write.fail(lateReason()));
        }
        return write.done();
    }

    private Reason lateReason() {
        return consensus.leaderId().isEmpty() ? Reason.NO_LEADER : Reason.DEADLINE_PASSED;
    }

    private void onFailure(PendingWrite write, @Nullable Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        boolean again = cause instanceof NotProposedException notProposed
                ? write.notProposed(notProposed.reason())
                : write.indeterminate();
        if (again) {
            var unused = timer.schedule(
                    () -> {
                        if (!lanes.offer(write)) {
                            write.fail(Reason.OVERLOADED);
                        }
                    },
                    config.retryPause().toNanos(),
                    TimeUnit.NANOSECONDS);
        }
    }

    private static ForwardedOutcome outcome(@Nullable Result result, @Nullable Throwable failure) {
        if (result != null) {
            return new ForwardedOutcome(result, null);
        }
        return failure instanceof NotProposedException notProposed
                ? new ForwardedOutcome(null, notProposed.reason())
                : ForwardedOutcome.INDETERMINATE;
    }
}
