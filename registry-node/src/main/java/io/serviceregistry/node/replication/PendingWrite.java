package io.serviceregistry.node.replication;

import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.Outcome;
import io.serviceregistry.node.core.command.Rejection;
import io.serviceregistry.node.core.command.RenewLeases;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A submitted command, tracked across its attempts until it completes. Thread-safe: the first completion wins.
 *
 * <p>It never fails with {@link NotProposedException} once any attempt may have reached the log.
 */
final class PendingWrite {
    private final Lane lane;
    private final LoggedCommand command;
    private final int bytes;
    private final boolean forwarded;
    private final long deadlineNanos;
    private final @Nullable Executor loop;
    private final CompletableFuture<Result> done = new CompletableFuture<>();
    private boolean inFlight;
    private boolean mayBeInLog;
    private boolean ended;

    /**
     * @param forwarded true if another node forwarded the command and is responsible for retries
     * @param deadlineNanos the deadline on this node's monotonic clock
     * @param loop the event loop of the caller, or null if it has none
     */
    PendingWrite(
            Lane lane,
            LoggedCommand command,
            int bytes,
            boolean forwarded,
            long deadlineNanos,
            @Nullable Executor loop) {
        this.lane = lane;
        this.command = command;
        this.bytes = bytes;
        this.forwarded = forwarded;
        this.deadlineNanos = deadlineNanos;
        this.loop = loop;
    }

    Lane lane() {
        return lane;
    }

    LoggedCommand command() {
        return command;
    }

    int bytes() {
        return bytes;
    }

    long deadlineNanos() {
        return deadlineNanos;
    }

    @Nullable
    Executor loop() {
        return loop;
    }

    CompletableFuture<Result> done() {
        return done;
    }

    /**
     * Marks the write as in flight. Returns false if the write has already completed and must not be attempted.
     *
     * <p>Atomic with {@link #fail}: a write that times out while it is dequeued is either skipped and reported as not proposed, or
     * attempted and reported as indeterminate.
     */
    synchronized boolean attempt() {
        if (ended || done.isDone()) {
            return false;
        }
        inFlight = true;
        return true;
    }

    void complete(Result result) {
        if (result.outcome() instanceof Outcome.Rejected rejected && isAboutThisAttempt(rejected.reason())) {
            // An earlier attempt may still reach the log, so reporting "not applied" could be wrong.
            indeterminateIfAttemptedBefore(result);
        } else {
            done.complete(result);
        }
    }

    /**
     * Returns true if the rejection applies to this attempt only: a full deduplication table may accept the same command a moment later.
     */
    private static boolean isAboutThisAttempt(Rejection reason) {
        return reason == Rejection.TOO_MANY_REQUESTS_REMEMBERED;
    }

    private void indeterminateIfAttemptedBefore(Result result) {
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
    boolean notProposed(Reason reason) {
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
    boolean indeterminate() {
        synchronized (this) {
            mayBeInLog = true;
            inFlight = false;
        }
        if (!forwarded && isRepeatable()) {
            return !done.isDone();
        }
        fail(Reason.DEADLINE_PASSED);
        return false;
    }

    /** Fails the write: as indeterminate if an attempt may have reached the log, otherwise as not proposed. */
    void fail(Reason reason) {
        boolean indeterminate;
        synchronized (this) {
            ended = true;
            indeterminate = mayBeInLog || inFlight;
        }
        // Complete outside the lock, because the callers' continuations run here.
        done.completeExceptionally(
                indeterminate
                        ? new IndeterminateOutcomeException("the write was not confirmed in time")
                        : new NotProposedException(reason));
    }

    /** Returns true if a retry is harmless: commands with a request id are deduplicated, and renewals and barriers are idempotent. */
    private boolean isRepeatable() {
        return command.request() != null
                || command.command() instanceof RenewLeases
                || command.command() instanceof Barrier;
    }
}
