package io.serviceregistry.node.replication.write;

import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.replication.IndeterminateOutcomeException;
import io.serviceregistry.node.replication.NotProposedException;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.WritePriority;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A submitted command, tracked across its attempts until it completes. Thread-safe: the first completion wins.
 *
 * <p>It never fails with {@link NotProposedException} once any attempt may have reached the log.
 */
final class PendingWrite {
    private final WritePriority priority;
    private final LoggedCommand command;
    private final int bytes;
    private final WriteCost cost;
    private final boolean forwarded;
    private final long deadlineNanos;
    private final @Nullable Executor loop;
    private final CompletableFuture<CommandResult> done = new CompletableFuture<>();
    private boolean inFlight;
    private boolean mayBeInLog;
    private boolean failed;

    /**
     * @param forwarded true if another node forwarded the command and is responsible for retries
     * @param deadlineNanos the deadline on this node's monotonic clock
     * @param loop the event loop of the caller, or null if it has none
     */
    PendingWrite(
            WritePriority priority,
            LoggedCommand command,
            int bytes,
            WriteCost cost,
            boolean forwarded,
            long deadlineNanos,
            @Nullable Executor loop) {
        this.priority = priority;
        this.command = command;
        this.bytes = bytes;
        this.cost = cost;
        this.forwarded = forwarded;
        this.deadlineNanos = deadlineNanos;
        this.loop = loop;
    }

    WritePriority priority() {
        return priority;
    }

    LoggedCommand command() {
        return command;
    }

    int bytes() {
        return bytes;
    }

    WriteCost cost() {
        return cost;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    @Nullable
    Executor loop() {
        return loop;
    }

    CompletableFuture<CommandResult> done() {
        return done;
    }

    /**
     * Marks the write as in flight. Returns false if the write has already completed and must not be attempted.
     *
     * <p>Atomic with {@link #fail}: a write that times out while it is dequeued is either skipped and reported as not proposed, or
     * attempted and reported as indeterminate.
     */
    synchronized boolean tryStartAttempt() {
        if (failed || done.isDone()) {
            return false;
        }
        inFlight = true;
        return true;
    }

    /** Prevents all further attempts and returns true, unless one may reach or have reached the log. The caller must then fail the write. */
    synchronized boolean tryCancel() {
        if (failed || inFlight || mayBeInLog) {
            return false;
        }
        failed = true;
        return true;
    }

    /** Fails the write because its queue is full, or has been throttled for too long. */
    void shed() {
        fail(priority == WritePriority.KEY_VALUE && !cost.isHeavy() ? Reason.KEY_WRITE_RATE_LIMIT : Reason.OVERLOADED);
    }

    void complete(CommandResult result) {
        if (result.outcome() instanceof CommandOutcome.Rejected rejected && isTransient(rejected.reason())) {
            // An earlier attempt may still reach the log, so reporting "not applied" could be wrong.
            completeUnlessMaybeInLog(result);
        } else {
            done.complete(result);
        }
    }

    /**
     * Returns true if the rejection applies to this attempt only: a full deduplication table may accept the same command a moment later.
     */
    private static boolean isTransient(RejectionReason reason) {
        return reason == RejectionReason.TOO_MANY_REQUESTS_REMEMBERED;
    }

    private void completeUnlessMaybeInLog(CommandResult result) {
        boolean before;
        synchronized (this) {
            before = mayBeInLog;
        }
        if (before) {
            fail(Reason.DEADLINE_PASSED);
        } else {
            done.complete(result);
        }
    }

    /** Records that an attempt did not reach the log. Returns true if this node should retry the write. */
    boolean onNotProposed(Reason reason) {
        synchronized (this) {
            inFlight = false;
        }
        if (!forwarded && (reason == Reason.NOT_LEADER || reason == Reason.NO_LEADER)) {
            return !done.isDone();
        }
        fail(reason);
        return false;
    }

    /** Records that the outcome of an attempt is unknown. Returns true if this node should retry the write. */
    boolean onIndeterminate() {
        synchronized (this) {
            mayBeInLog = true;
            inFlight = false;
        }
        if (!forwarded && isIdempotent()) {
            return !done.isDone();
        }
        fail(Reason.DEADLINE_PASSED);
        return false;
    }

    /** Fails the write: as indeterminate if an attempt may have reached the log, otherwise as not proposed. */
    void fail(Reason reason) {
        boolean onIndeterminate;
        synchronized (this) {
            failed = true;
            onIndeterminate = mayBeInLog || inFlight;
        }
        // Complete outside the lock, because the callers' continuations run here.
        done.completeExceptionally(
                onIndeterminate
                        ? new IndeterminateOutcomeException("the write was not confirmed in time")
                        : new NotProposedException(reason));
    }

    /** Returns true if a retry is harmless: commands with a request id are deduplicated, and renewals and barriers are idempotent. */
    private boolean isIdempotent() {
        return command.request() != null
                || command.command() instanceof RenewLeases
                || command.command() instanceof Barrier;
    }
}
