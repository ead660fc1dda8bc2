package io.serviceregistry.node.replication.write;

import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.Replicator;
import io.serviceregistry.node.replication.ViewPublisher;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of the write path: turns all queued writes into one log entry per round (group commit). If rounds are slow, a few are
 * pipelined. Confined to the proposer thread.
 *
 * <p>The first entry of a term records the start of the term and adopts this node's cluster settings. Commands of leader tasks come last in
 * an entry, so an expiry follows the renewals that have already arrived. While a lease exists, an entry is proposed at least every
 * {@link #TIME_ENTRY_NANOS}, so that registry time advances on every node.
 */
final class Proposer {
    /** Maximum interval between log entries while a lease exists. A few ticks below the guaranteed 500 ms. */
    static final long TIME_ENTRY_NANOS = Duration.ofMillis(400).toNanos();
    /** Interval between empty log entries while no lease exists. They keep the followers' view of the leader fresh. */
    static final long IDLE_ENTRY_NANOS = Duration.ofSeconds(1).toNanos();

    /** Timestamp of an entry that must not advance registry time, which never decreases. */
    private static final long NO_TIME = 0;

    private static final long BEGIN_RETRY_NANOS = Duration.ofSeconds(1).toNanos();

    private final Replicator replicator;
    private final ConsensusView consensus;
    private final ViewPublisher views;
    private final WriteQueues queues;
    private final List<LeaderTask> tasks;
    private final WriteBatchConfig config;
    private final Executor completions;
    private final BiConsumer<PendingWrite, @Nullable Throwable> onFailure;
    private final ExpirySuspension suspension;
    private final RegistryClock clock;
    private final CommitStallDetector stalls = new CommitStallDetector();
    private final LongSupplier wallMillis;
    private final LongAdder entries = new LongAdder();
    private final LongAdder commandCount = new LongAdder();
    // Number of entries in flight. Replaced in each term, so that proposals of an old term that never complete do not
    // count against the limit.
    private AtomicInteger inFlight = new AtomicInteger();
    // The estimated rows of the light commands in those entries whose work depends on the stored data. Replaced
    // likewise.
    private AtomicLong variableRows = new AtomicLong();
    private HeavyCommandPacer heavyCommands = new HeavyCommandPacer();
    private boolean isLeader;
    private boolean termStarted;
    private long term;
    private long termStartNanos;
    private long tasksAtNanos;
    private long proposedAtNanos;
    private long resendAtNanos;
    private boolean lastEntryWasEmpty;

    /** Set once an entry of {@link #triggerResend} is applied. Replaced with each ordinary entry, so it concerns only later entries. */
    private AtomicBoolean overtaken = new AtomicBoolean();

    /** True if a leader task may be waiting for an entry in flight. Set before {@link #inFlight} is read, so that no signal is missed. */
    private volatile boolean tasksWaiting;

    Proposer(
            Replicator replicator,
            ConsensusView consensus,
            ViewPublisher views,
            WriteQueues queues,
            List<LeaderTask> tasks,
            WriteBatchConfig config,
            LongSupplier wallMillis,
            Executor completions,
            BiConsumer<PendingWrite, @Nullable Throwable> onFailure) {
        this.replicator = replicator;
        this.consensus = consensus;
        this.views = views;
        this.queues = queues;
        this.tasks = List.copyOf(tasks);
        this.config = config;
        this.wallMillis = wallMillis;
        this.completions = completions;
        this.onFailure = onFailure;
        this.suspension =
                new ExpirySuspension(Duration.ofMillis(config.settings().graceMillis()));
        this.clock = new RegistryClock(config.tick().toNanos(), suspension);
    }

    /** Runs one round. Returns false if there was nothing to propose, or if it must wait for entries in flight. */
    boolean runOnce(long nowNanos) {
        long now = consensus.term();
        if (!consensus.isLeaderReady() || consensus.readyTerm() != now) {
            return false;
        }
        if (!isLeader || term != now) {
            startTerm(now, nowNanos);
        }
        // Read the view after the leader tasks have started, so that it is no older than any view they saw.
        CatalogView view = views.current();
        StateImage image = view.image();
        if (stalls.poll(image, inFlight.get() > 0, nowNanos)) {
            suspension.onStall();
        }
        long timeMillis = clock.read(image.timeMillis(), nowNanos);
        boolean allowsHeavy = heavyCommands.poll(nowNanos);
        boolean hasMore = hasMore();
        tasksWaiting = hasMore || nowNanos - tasksAtNanos >= config.tick().toNanos();
        if (inFlight.get() >= config.maxInFlight()) {
            triggerResend(nowNanos);
            return false;
        }
        if (!hasMore && isBatching(nowNanos)) {
            return false;
        }
        if (!consensus.isTrusted()) {
            return runDiverged(view, nowNanos);
        }
        List<LoggedCommand> commands = termStartCommands(image, nowNanos);
        int own = commands.size();
        LeaderTask alone = findTaskThatRunsAlone(view);
        List<PendingWrite> writes = alone != null || delaysWrites(view)
                ? List.of()
                : queues.take(
                        config.maxEntryCommands(),
                        config.maxEntryBytes(),
                        cost -> cost.isHeavy() ? allowsHeavy : hasRoomInFlight(cost));
        writes.forEach(write -> commands.add(write.command()));
        addTaskCommands(view, timeMillis, nowNanos, task -> alone == null || task.equals(alone), commands);
        if (commands.isEmpty() && nowNanos - proposedAtNanos < timeEntryNanos(image)) {
            return hasMore();
        }
        proposedAtNanos = nowNanos;
        propose(new LogEntry(now, timeMillis, commands, commands.isEmpty() ? 0 : wallMillis.getAsLong()), writes, own);
        return true;
    }

    /**
     * Returns how long the proposer thread may sleep if no write is queued: one tick, or until the next empty entry if the leader is idle.
     * While a lease exists, the clock must be read every tick, which limits how much of a process pause counts against the lease.
     */
    long nextSleepNanos(long nowNanos) {
        long tickNanos = config.tick().toNanos();
        // Check the in-flight count before the view: an entry that is no longer in flight is already in the view.
        boolean idle = isLeader
                && lastEntryWasEmpty
                && inFlight.get() == 0
                && views.current().image().leases().isEmpty()
                && tasks.stream().noneMatch(LeaderTask::awaitsPeers);
        if (!idle) {
            return tickNanos;
        }
        long sleepNanos = Math.max(tickNanos, proposedAtNanos + IDLE_ENTRY_NANOS - nowNanos);
        clock.expectSleep(sleepNanos);
        return sleepNanos;
    }

    /** Limits the work that a renewal waits for: without this, each of the entries in flight could hold a full batch of such commands. */
    private boolean hasRoomInFlight(WriteCost cost) {
        return cost.kind() != WriteCost.Kind.VARIABLE || variableRows.get() < WriteQueues.MAX_BATCH_ROWS;
    }

    private @Nullable LeaderTask findTaskThatRunsAlone(CatalogView view) {
        for (LeaderTask task : tasks) {
            if (task.runsAlone(view)) {
                return task;
            }
        }
        return null;
    }

    private boolean delaysWrites(CatalogView view) {
        for (LeaderTask task : tasks) {
            if (task.delaysWrites(view)) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if any leader task has a backlog that did not fit in the last entry. */
    private boolean hasMore() {
        for (LeaderTask task : tasks) {
            if (task.hasMore()) {
                return true;
            }
        }
        return false;
    }

    private boolean isBatching(long nowNanos) {
        return inFlight.get() > 0 && nowNanos - proposedAtNanos < WriteBatchConfig.BATCH_DELAY_NANOS;
    }

    /**
     * Runs one round on a leader whose state has diverged. Queued writes wait for another leader, and entries do not advance registry time,
     * so no lease ages while renewals are not accepted. Entries are still needed: without them no further consistency check could run, and
     * if no digest has a majority, no node could become trusted again.
     */
    private boolean runDiverged(CatalogView view, long nowNanos) {
        List<LoggedCommand> commands = new ArrayList<>();
        addTaskCommands(view, view.image().timeMillis(), nowNanos, LeaderTask::runsWhenDiverged, commands);
        if (commands.isEmpty() && nowNanos - proposedAtNanos < IDLE_ENTRY_NANOS) {
            return false;
        }
        proposedAtNanos = nowNanos;
        propose(new LogEntry(term, NO_TIME, commands), List.of(), 0);
        return true;
    }

    /**
     * Proposes an empty entry that makes Raft resume replication. If a broken connection loses the acknowledgements of all entries in
     * flight, Raft does not resend them, and learns the follower's position only from the response to a later entry. The empty entry does
     * not advance registry time. It is exempt from the in-flight limit, or a slow disk would leave no capacity for writes; Raft rejects
     * entries beyond its own limit.
     */
    private void triggerResend(long nowNanos) {
        if (nowNanos - proposedAtNanos >= IDLE_ENTRY_NANOS && nowNanos - resendAtNanos >= IDLE_ENTRY_NANOS) {
            resendAtNanos = nowNanos;
            entries.increment();
            AtomicBoolean applied = overtaken;
            var unused =
                    replicator.propose(new LogEntry(term, NO_TIME, List.of())).thenRun(() -> applied.set(true));
        }
    }

    /** Returns true if this leader waits for entries in flight although a later entry has been applied, so that the wait will not end. */
    boolean isBlocked() {
        return isLeader && overtaken.get() && inFlight.get() >= config.maxInFlight();
    }

    /** Stops the leader tasks if this node was the leader until now. */
    void endTerm() {
        if (isLeader) {
            isLeader = false;
            suspension.end();
            tasks.forEach(LeaderTask::endTerm);
        }
    }

    private void startTerm(long newTerm, long nowNanos) {
        isLeader = true;
        termStarted = false;
        lastEntryWasEmpty = false;
        term = newTerm;
        heavyCommands = new HeavyCommandPacer();
        inFlight = new AtomicInteger();
        variableRows = new AtomicLong();
        // The monotonic clock has an arbitrary origin, so 0 cannot mean "never": reset the timestamps here.
        proposedAtNanos = nowNanos;
        resendAtNanos = nowNanos;
        tasksAtNanos = nowNanos - config.tick().toNanos();
        stalls.start(nowNanos);
        clock.start(views.current().image().timeMillis(), nowNanos);
        tasks.forEach(task -> task.beginTerm(newTerm, views::current));
    }

    /** Returns the commands that start a term in the log. Returns them again if they have not been applied after a second. */
    private List<LoggedCommand> termStartCommands(StateImage image, long nowNanos) {
        List<LoggedCommand> commands = new ArrayList<>();
        if (termStarted && (image.scalars().startedTerm() == term || nowNanos - termStartNanos <= BEGIN_RETRY_NANOS)) {
            return commands;
        }
        termStarted = true;
        termStartNanos = nowNanos;
        if (!image.scalars().settings().equals(config.settings())) {
            // Adopt the settings first, so that the new term uses this leader's grace period.
            commands.add(LoggedCommand.internal(new AdoptSettings(config.settings())));
        }
        commands.add(LoggedCommand.internal(new BeginTerm(term)));
        return commands;
    }

    private void addTaskCommands(
            CatalogView view,
            long timeMillis,
            long nowNanos,
            Predicate<LeaderTask> wanted,
            List<LoggedCommand> commands) {
        boolean ticks = nowNanos - tasksAtNanos >= config.tick().toNanos();
        if (ticks) {
            tasksAtNanos = nowNanos;
        }
        for (LeaderTask task : tasks) {
            if ((ticks || task.hasMore()) && wanted.test(task)) {
                for (Command command : task.dueCommands(view, timeMillis)) {
                    commands.add(LoggedCommand.internal(command));
                }
            }
        }
    }

    private static long timeEntryNanos(StateImage image) {
        return image.leases().isEmpty() ? IDLE_ENTRY_NANOS : TIME_ENTRY_NANOS;
    }

    ExpirySuspension suspension() {
        return suspension;
    }

    /** Returns the number of log entries proposed. May be called from any thread. */
    long entriesProposed() {
        return entries.sum();
    }

    /** Returns the number of commands proposed, including those of leader tasks. May be called from any thread. */
    long commandsProposed() {
        return commandCount.sum();
    }

    private static long countVariableRows(List<PendingWrite> writes) {
        long rows = 0;
        for (PendingWrite write : writes) {
            rows += write.cost().kind() == WriteCost.Kind.VARIABLE
                    ? write.cost().rows()
                    : 0;
        }
        return rows;
    }

    /** Returns true if a linearizable read or a request for a lock may wait until another node has applied the write. */
    private static boolean isAwaitedElsewhere(PendingWrite write) {
        Command command = write.command().command();
        return command instanceof Barrier || command instanceof ReleaseLock || command instanceof CloseSession;
    }

    private void propose(LogEntry entry, List<PendingWrite> writes, int offset) {
        entries.increment();
        commandCount.add(entry.commands().size());
        lastEntryWasEmpty = entry.commands().isEmpty();
        CompletionBatch<Integer> callers = CompletionBatch.ofWrites(writes, completions);
        overtaken = new AtomicBoolean();
        AtomicInteger termInFlight = inFlight;
        termInFlight.incrementAndGet();
        AtomicLong termRows = variableRows;
        long rows = countVariableRows(writes);
        termRows.addAndGet(rows);
        CompletableFuture<List<CommandResult>> applied = replicator.propose(entry);
        boolean heavy = writes.stream().anyMatch(write -> write.cost().isHeavy());
        if (heavy) {
            heavyCommands.onProposed(applied, proposedAtNanos);
        }
        boolean awaited = writes.stream().anyMatch(Proposer::isAwaitedElsewhere);
        // This callback runs on the apply thread or under a Raft lock, so it only hands work to other threads.
        var unused = applied.whenComplete((results, failure) -> {
            termRows.addAndGet(-rows);
            termInFlight.decrementAndGet();
            if (heavy || tasksWaiting || !queues.isEmpty()) {
                queues.signal();
            }
            if (awaited && failure == null) {
                consensus.announceCommit(consensus.commitIndex());
            }
            callers.complete(i -> {
                if (failure == null) {
                    writes.get(i).complete(results.get(offset + i));
                } else {
                    onFailure.accept(writes.get(i), failure);
                }
            });
        });
    }
}
