package io.serviceregistry.client.internal.call;

import io.grpc.Status;
import io.grpc.SynchronizationContext;
import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.IndeterminateException;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.tls.TlsFailure;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/**
 * Runs the attempts of one unary call. An attempt that exceeds its timeout is hedged: the call also tries another node, and the first
 * response wins. Cancelling the attempt would discard the work of a node that is only slow.
 *
 * <p>Events run one at a time in {@link #events}, which guards the fields that are neither volatile nor concurrent.
 *
 * <p>Invariant: once an attempt may have been applied, the call completes with a definitive response or as indeterminate, never as "not
 * applied".
 */
final class RetryingCall<Q, R> {

    /** Attempt limit for a call pinned to one node: if a broken connection and a new one both fail, the node is reported as down. */
    static final int MAX_ATTEMPTS_AT_ONE_NODE = 3;

    private final CallExecutor caller;
    private final UnaryCallSpec<Q, R> call;
    private final CallTimeLimits limits;
    private final RpcCounters.MethodCounters counts;
    private final boolean toLeader;
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private final Set<String> tried = new HashSet<>();
    private final Set<String> rejectedByTls = new HashSet<>();
    private volatile boolean maybeApplied;
    // A client bug must not leave the caller waiting.
    private final SynchronizationContext events = new SynchronizationContext(
            (thread, bug) -> result.completeExceptionally(GrpcExceptionMapper.clientBug(bug)));
    private final Queue<Attempt> pending = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Attempt awaited; // the pending attempt whose timeout starts the next one
    private volatile @Nullable WaitingCall connectionWait;
    private boolean retryScheduled; // also while the call waits for a connection
    private @Nullable RegistryException finalError; // if set, the call only waits for its pending attempts
    private int timeouts;
    private int failures;
    private @Nullable RegistryException notLinked; // from a node that lacks the link
    private @Nullable RegistryException nodeError; // last node-specific error, such as NO_LEADER
    private @Nullable RegistryException tlsError; // last TLS handshake failure

    private static final class Attempt {
        final String address;
        final CompletableFuture<?> response;
        final long sentNanos;
        final long hedgeAtNanos;
        boolean hedged; // already counted as a failure

        Attempt(String address, CompletableFuture<?> response, long sentNanos, long hedgeAtNanos) {
            this.address = address;
            this.response = response;
            this.sentNanos = sentNanos;
            this.hedgeAtNanos = hedgeAtNanos;
        }
    }

    RetryingCall(
            CallExecutor caller, UnaryCallSpec<Q, R> call, CallTimeLimits limits, RpcCounters.MethodCounters counts) {
        this.caller = caller;
        this.call = call;
        this.limits = limits;
        this.counts = counts;
        this.toLeader =
                call.kind() != CallRetrySafety.READ && (call.isAdmin() || caller.writes.recordWrite(caller.nowNanos()));
    }

    CompletableFuture<R> result() {
        return result;
    }

    void attempt() {
        events.execute(() -> {
            retryScheduled = false;
            if (!result.isDone() && finalError == null) {
                String address = nextAddress(caller.nowNanos());
                WaitingCall wait = new WaitingCall(caller, this, limits, address);
                if (call.pinnedTo() == null && caller.gate.await(address, wait)) {
                    connectionWait = wait;
                    retryScheduled = true;
                    caller.checkTimeoutsAt(limits.deadlineAtNanos());
                } else {
                    attemptAt(address);
                }
            }
        });
    }

    /** Hedges the latest attempt if it has timed out, or requests another check. Never blocks. */
    void checkTimeout(long nowNanos) {
        Attempt attempt = awaited;
        if (attempt != null && nowNanos - attempt.hedgeAtNanos >= 0) {
            caller.retryAfter(0, () -> events.execute(() -> hedge(attempt)));
        } else if (attempt != null) {
            caller.checkTimeoutsAt(attempt.hedgeAtNanos);
        }
        WaitingCall wait = connectionWait;
        if (wait != null && nowNanos - limits.deadlineAtNanos() >= 0) {
            wait.giveUp();
        } else if (wait != null) {
            caller.checkTimeoutsAt(limits.deadlineAtNanos());
        }
    }

    /** Runs a step of a wait as an event, unless the wait or the call has ended. */
    void runWhileWaiting(WaitingCall wait, Runnable step) {
        caller.retryAfter(
                0,
                () -> events.execute(() -> {
                    if (wait.equals(connectionWait) && finalError == null && !result.isDone()) {
                        step.run();
                    }
                }));
    }

    void resumeAt(String address) {
        connectionWait = null;
        retryScheduled = false;
        tried.add(address);
        attemptAt(address);
    }

    void recordUnsent(String address, AttemptFailure failure) {
        tried.add(address);
        counts.recordAttempt(failures > 0);
        failed(new Attempt(address, CompletableFuture.failedFuture(failure), 0, 0), failure);
    }

    void failUnsent(String address, AttemptFailure failure) {
        failCall(asException(address, failure, caller.nowNanos()));
    }

    private void attemptAt(String address) {
        long now = caller.nowNanos();
        long remaining = limits.deadlineAtNanos() - now;
        boolean pinned = call.pinnedTo() != null;
        if (pinned && remaining / MAX_ATTEMPTS_AT_ONE_NODE > limits.attemptNanos()) {
            remaining = MAX_ATTEMPTS_AT_ONE_NODE * limits.attemptNanos();
        }
        counts.recordAttempt(failures > 0);
        // At least 1 ms, so that a deadline that has just passed is reported as a normal timeout.
        CompletableFuture<R> response = send(address, Math.max(1_000_000, remaining));
        long timeout = caller.timeouts.nanos(limits, timeouts, now);
        Attempt attempt = new Attempt(address, response, now, now + timeout);
        pending.add(attempt);
        if (timeout < remaining && !pinned && call.kind() != CallRetrySafety.SINGLE_WRITE) {
            awaited = attempt;
            caller.checkTimeoutsAt(attempt.hedgeAtNanos);
        }
        CompletableFuture<?> unused = response.whenComplete((answer, error) -> events.execute(() -> {
            if (result.isDone()) {
                return;
            }
            awaited = null;
            if (error == null) {
                succeeded(attempt, answer);
            } else {
                failed(attempt, asAttemptFailure(error));
            }
        }));
    }

    private void hedge(Attempt attempt) {
        if (result.isDone() || !attempt.equals(awaited)) {
            return;
        }
        awaited = null;
        long now = caller.nowNanos();
        RegistryException error =
                asException(attempt.address, new AttemptFailure(Status.DEADLINE_EXCEEDED, null, true), now);
        caller.recordLastFailure(error);
        caller.selector.markFailed(attempt.address, now);
        attempt.hedged = true;
        timeouts++;
        failures++;
        retryWithBackoff(error, 0, now);
    }

    /** Sends the request. An exception from the transport fails only this attempt, and the next one goes to another node. */
    private CompletableFuture<R> send(String address, long timeoutNanos) {
        try {
            return caller.transport.send(address, call.method(), call.request(), timeoutNanos);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Fails the call because the client is closed. Runs as an event, so that it cannot miss an attempt that is being sent. */
    void abandon() {
        events.execute(() -> {
            boolean inFlight = !pending.isEmpty() && call.kind() != CallRetrySafety.READ;
            result.completeExceptionally(CallExecutor.abandoned(call.name(), maybeApplied || inFlight));
            cancelPending();
        });
    }

    private void cancelPending() {
        pending.forEach(attempt -> attempt.response.cancel(false));
    }

    private String nextAddress(long nowNanos) {
        String pinned = call.pinnedTo();
        if (pinned != null) {
            return pinned;
        }
        if (tried.size() >= caller.selector.ring().size()) {
            tried.clear(); // all nodes were tried: start a new round
            pending.forEach(attempt -> tried.add(attempt.address));
        }
        String address = caller.selector.pick(toLeader, tried, nowNanos);
        tried.add(address);
        return address;
    }

    private boolean hasUntriedNodes() {
        return call.pinnedTo() == null && tried.size() < caller.selector.ring().size();
    }

    private void succeeded(Attempt attempt, R answer) {
        String address = attempt.address;
        boolean upToDate = call.upToDate().test(answer);
        if (call.upToDateOnly() && !upToDate) {
            failed(attempt, new AttemptFailure(Status.UNAVAILABLE.withDescription("not up to date"), null, true));
            return;
        }
        caller.recordLastFailure(null);
        caller.selector.markHealthy(address);
        if (call.pinnedTo() == null && nodeError != null) {
            caller.selector.prefer(address); // another node responds, but cannot serve
        } else if (call.pinnedTo() == null) {
            caller.selector.preferIfUndecided(address);
        }
        caller.selector.observeHeader(address, call.header().apply(answer));
        long now = caller.nowNanos();
        caller.registryTime.observe(call.header().apply(answer), upToDate, now);
        if (now - attempt.sentNanos > limits.attemptNanos()) {
            caller.timeouts.onSlowCall(now);
        }
        cancelPending();
        result.complete(answer);
    }

    private void failed(Attempt attempt, AttemptFailure failure) {
        String address = attempt.address;
        long now = caller.nowNanos();
        RegistryException error = asException(address, failure, now);
        nodeError = ErrorClassifier.isNodeSpecific(error) ? error : nodeError;
        caller.recordLastFailure(ErrorClassifier.isDefinitive(error) ? null : error);
        boolean notANode = FailureDiagnosis.isNotARegistryNode(failure);
        if (notANode) {
            caller.selector.markWrongAddress(address);
        } else if (call.isFederation()
                ? FederationErrors.isNodeUnhealthy(error)
                : ErrorClassifier.isNodeUnhealthy(error)) {
            caller.selector.markFailed(address, now);
        } else {
            caller.selector.markHealthy(address);
        }
        maybeApplied |= error.outcome() == Outcome.INDETERMINATE;
        pending.remove(attempt);
        failures += attempt.hedged ? 0 : 1;
        boolean timedOut = FailureDiagnosis.isTimeout(failure);
        if (timedOut && timeouts > 0 && nodeError == null) {
            caller.timeouts.onSlowCall(now);
        }
        boolean enough = call.pinnedTo() != null
                ? notANode || timedOut || failures >= MAX_ATTEMPTS_AT_ONE_NODE
                : notANode && !caller.selector.mayFindNode();
        if (failure.getCause() instanceof TlsFailure tls) {
            tlsError = error;
            if (tls.isCertain()) {
                rejectedByTls.add(address);
            }
        }
        if (finalError != null) {
            failCall(finalError.isRetrySafe() || ErrorClassifier.isDefinitive(error) ? error : finalError);
            return;
        }
        if (call.isFederation() && handleMissingLink(error)) {
            return;
        }
        if (!error.isRetrySafe() || caller.isClosed() || enough || tlsFailsOnAllNodes()) {
            failCall(error);
            return;
        }
        if (notANode && hasUntriedNodes()) {
            retryAfter(0); // no node was loaded, so no backoff is needed
            return;
        }
        boolean elsewhere = ErrorClassifier.isNodeSpecific(error) && hasUntriedNodes();
        long retryAfterNanos =
                elsewhere ? 0 : FailureDiagnosis.retryDelay(failure).toNanos();
        if (!retryScheduled) {
            retryWithBackoff(error, retryAfterNanos, now);
        }
    }

    private void retryWithBackoff(RegistryException error, long retryAfterNanos, long now) {
        long backoff = retryAfterNanos + caller.backoff.delayNanos(failures);
        // The first retry needs no token from the retry budget: if a node is lost, all its calls move to other nodes at
        // once, which does not increase the total load.
        boolean free = failures == 1;
        long wait = free ? backoff : Math.max(backoff, caller.budget.reserve(now));
        if (now + wait - limits.deadlineAtNanos() >= 0) {
            if (!free) {
                caller.budget.refund();
            }
            failCall(error);
            return;
        }
        retryAfter(wait);
    }

    private void retryAfter(long delayNanos) {
        if (!retryScheduled) {
            retryScheduled = true;
            caller.retryAfter(delayNanos, this::attempt);
        }
    }

    /** Tries each other node once if a node has not applied a new link yet. Returns false if the error needs the usual handling instead. */
    private boolean handleMissingLink(RegistryException error) {
        if (call.kind() == CallRetrySafety.READ && FederationErrors.isNotLinked(error)) {
            notLinked = error;
        } else if (!error.isRetrySafe()) {
            return false;
        }
        if (notLinked == null) {
            return false;
        }
        if (hasUntriedNodes() && !caller.isClosed() && caller.nowNanos() - limits.deadlineAtNanos() < 0) {
            retryAfter(0);
        } else {
            failCall(notLinked);
        }
        return true;
    }

    /**
     * Returns true if TLS has failed on all nodes, which retries cannot fix. Requires several failures, because gRPC may report a cached
     * failure of an earlier connection.
     */
    private boolean tlsFailsOnAllNodes() {
        return failures >= MAX_ATTEMPTS_AT_ONE_NODE && rejectedByTls.containsAll(caller.selector.ring());
    }

    private RegistryException asException(String address, AttemptFailure failure, long nowNanos) {
        String node = caller.selector.describe(address);
        String context = call.name() + " at " + node;
        if (!FailureDiagnosis.isTimeout(failure)) {
            return GrpcExceptionMapper.toException(failure, call.kind(), context);
        }
        // Report the elapsed time of the whole call, not only that of the last attempt.
        boolean onlyOne = failures == 0 || call.pinnedTo() != null;
        Status timedOut = Status.DEADLINE_EXCEEDED.withDescription(
                TransportErrorFormatter.timeout(nowNanos - limits.startNanos()));
        return GrpcExceptionMapper.toException(
                new AttemptFailure(timedOut, null, failure.sent()),
                call.kind(),
                onlyOne ? context : call.name() + ", last attempt at " + node);
    }

    /** Returns the most informative error: a node's error, or else a TLS failure, is preferred to a later timeout or connection failure. */
    private RegistryException reason(RegistryException last) {
        RegistryException reported =
                nodeError == null && last.reason() == ErrorReason.UNREACHABLE ? tlsError : nodeError;
        boolean explains = last.reason() == ErrorReason.UNREACHABLE
                || last.reason() == ErrorReason.INDETERMINATE
                || last.reason() == ErrorReason.DEADLINE_PASSED;
        return reported != null && explains ? reported : last;
    }

    /** Ends the retries. Fails the call now, unless a pending attempt may still succeed or decides whether a write was applied. */
    private void failCall(RegistryException last) {
        finalError = last;
        boolean decided =
                ErrorClassifier.isDefinitive(last) || (call.kind() == CallRetrySafety.READ && !last.isRetrySafe());
        if (!decided && !pending.isEmpty()) {
            return;
        }
        cancelPending();
        if (!maybeApplied || ErrorClassifier.isDefinitive(last)) {
            result.completeExceptionally(reason(last));
            return;
        }
        ErrorReason reason = last.reason() == ErrorReason.REQUEST_TOO_OLD ? last.reason() : ErrorReason.INDETERMINATE;
        // Not safe to retry, because a new call would have a different request id.
        ErrorDetails details = new ErrorDetails(
                reason, Outcome.INDETERMINATE, false, last.details().metadata());
        result.completeExceptionally(new IndeterminateException(
                call.name() + ": failed after " + failures + " attempts, one of which may have been applied; "
                        + reason(last).getMessage(),
                details,
                reason(last)));
    }

    private static AttemptFailure asAttemptFailure(Throwable thrown) {
        Throwable cause = GrpcExceptionMapper.unwrap(thrown);
        if (cause instanceof AttemptFailure failure) {
            return failure;
        }
        Status status = cause instanceof CancellationException ? Status.CANCELLED : Status.UNKNOWN;
        return new AttemptFailure(status.withCause(cause), null, true);
    }
}
