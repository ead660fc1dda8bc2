package io.serviceregistry.client.internal.call;

import io.grpc.Status;
import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.IndeterminateException;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.tls.TlsFailure;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Runs the attempts of one unary call. Attempts are sequential, so the fields need no lock. Only {@link #abandon} is called concurrently,
 * and it only completes the result.
 *
 * <p>Invariant: once an attempt may have been applied, the call completes with a definitive response or as indeterminate, never as "not
 * applied".
 */
final class Attempts<Q, R> {

    /** Attempt limit for a call pinned to one node: if a broken connection and a new one both fail, the node is reported as down. */
    private static final int MAX_ATTEMPTS_AT_ONE_NODE = 3;

    private final Caller caller;
    private final Call<Q, R> call;
    private final CallLimits limits;
    private final CallCounts.OfMethod counts;
    private final CompletableFuture<R> result = new CompletableFuture<>();
    private final Set<String> tried = new HashSet<>();
    private final Set<String> refusedByTls = new HashSet<>();
    private volatile boolean maybeApplied;
    private volatile @Nullable CompletableFuture<R> current;
    private int failures;
    private @Nullable RegistryException told; // last node-specific error, such as NO_LEADER
    private @Nullable RegistryException handshake; // last TLS handshake failure

    Attempts(Caller caller, Call<Q, R> call, CallLimits limits, CallCounts.OfMethod counts) {
        this.caller = caller;
        this.call = call;
        this.limits = limits;
        this.counts = counts;
    }

    CompletableFuture<R> result() {
        return result;
    }

    /** Starts the next attempt. */
    void attempt() {
        if (result.isDone()) {
            return;
        }
        long now = caller.nowNanos();
        String address = nextAddress(now);
        // At least 1 ms, so that a deadline that has just passed is reported as a normal attempt timeout.
        long timeout = Math.max(1_000_000, Math.min(limits.attemptNanos(), limits.deadlineAtNanos() - now));
        counts.attempted(failures > 0);
        CompletableFuture<R> attempt = send(address, timeout);
        current = attempt;
        if (result.isDone()) {
            attempt.cancel(false);
        }
        CompletableFuture<?> unused = attempt.whenComplete((answer, error) -> {
            try {
                if (error == null) {
                    succeeded(address, answer);
                } else {
                    failed(address, error);
                }
            } catch (RuntimeException | Error e) {
                result.completeExceptionally(StatusMapper.defect(e)); // a client bug must not leave the caller waiting
            }
        });
    }

    /** Sends the request. An exception from the transport fails only this attempt, and the next one goes to another node. */
    private CompletableFuture<R> send(String address, long timeoutNanos) {
        try {
            return caller.transport().send(address, call.method(), call.request(), timeoutNanos);
        } catch (RuntimeException | Error e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Fails the call immediately, because the client is closed. */
    void abandon() {
        CompletableFuture<R> attempt = current;
        boolean underway = attempt != null && !attempt.isDone() && call.kind() != CallKind.READ;
        result.completeExceptionally(Caller.abandoned(call.name(), maybeApplied || underway));
        if (attempt != null) {
            attempt.cancel(false);
        }
    }

    private String nextAddress(long nowNanos) {
        String pinned = call.pinnedTo();
        if (pinned != null) {
            return pinned;
        }
        if (tried.size() >= caller.selector().ring().size()) {
            tried.clear(); // all nodes were tried: start a new round
        }
        String address = caller.selector().pick(call.kind() != CallKind.READ, tried, nowNanos);
        tried.add(address);
        return address;
    }

    private boolean othersAreLeft() {
        return call.pinnedTo() == null
                && tried.size() < caller.selector().ring().size();
    }

    private void succeeded(String address, R answer) {
        boolean upToDate = call.upToDate().test(answer);
        if (call.upToDateOnly() && !upToDate) {
            failed(address, new AttemptFailure(Status.UNAVAILABLE.withDescription("not up to date"), null, true));
            return;
        }
        caller.met(null);
        caller.selector().answered(address);
        caller.selector().learn(address, call.header().apply(answer));
        caller.registryTime().observe(call.header().apply(answer), upToDate, caller.nowNanos());
        result.complete(answer);
    }

    private void failed(String address, Throwable thrown) {
        if (result.isDone()) {
            return;
        }
        AttemptFailure failure = asAttemptFailure(thrown);
        long now = caller.nowNanos();
        RegistryException error = asException(address, failure, now);
        told = StatusMapper.isOneNodesView(error) ? error : told;
        caller.met(StatusMapper.isDecided(error) ? null : error);
        boolean stranger = StatusMapper.isStranger(failure);
        if (stranger) {
            caller.selector().stranger(address);
        } else if (StatusMapper.isNodeInTrouble(error)) {
            caller.selector().failed(address, now);
        } else {
            caller.selector().answered(address);
        }
        maybeApplied |= error.outcome() == Outcome.INDETERMINATE;
        failures++;
        boolean enough = call.pinnedTo() != null
                ? stranger || failures >= MAX_ATTEMPTS_AT_ONE_NODE
                : stranger && !caller.selector().mayFindNode();
        if (failure.getCause() instanceof TlsFailure tls) {
            handshake = error;
            if (tls.isCertain()) {
                refusedByTls.add(address);
            }
        }
        if (!error.isRetrySafe() || caller.isClosed() || enough || tlsRefusesAll()) {
            end(error);
            return;
        }
        if (stranger && othersAreLeft()) {
            caller.retryAfter(0, this::attempt); // no node was loaded, so no backoff is needed
            return;
        }
        boolean elsewhere = StatusMapper.isOneNodesView(error) && othersAreLeft();
        long asked = elsewhere ? 0 : StatusMapper.retryDelay(failure).toNanos();
        long backoff = asked + caller.backoff().delayNanos(failures);
        // The first retry needs no token from the retry budget: if a node is lost, all its calls move to other nodes at
        // once, which does not increase the total load.
        boolean free = failures == 1;
        long wait = free ? backoff : Math.max(backoff, caller.budget().take(now));
        if (now + wait - limits.deadlineAtNanos() >= 0) {
            if (!free) {
                caller.budget().giveBack();
            }
            end(error);
            return;
        }
        caller.retryAfter(wait, this::attempt);
    }

    /**
     * Returns true if TLS has failed on all nodes, which retries cannot fix. Requires several failures, because gRPC may report a cached
     * failure of an earlier connection.
     */
    private boolean tlsRefusesAll() {
        return failures >= MAX_ATTEMPTS_AT_ONE_NODE
                && refusedByTls.containsAll(caller.selector().ring());
    }

    private RegistryException asException(String address, AttemptFailure failure, long nowNanos) {
        String context = call.name() + " at " + address;
        if (!StatusMapper.isSilence(failure)) {
            return StatusMapper.toException(failure, call.kind(), context);
        }
        // Report the elapsed time of the whole call, not only that of the last attempt.
        boolean onlyOne = failures == 0 || call.pinnedTo() != null;
        Status silence = Status.DEADLINE_EXCEEDED.withDescription(FailureText.silence(nowNanos - limits.begunNanos()));
        return StatusMapper.toException(
                new AttemptFailure(silence, null, failure.sent()),
                call.kind(),
                onlyOne ? context : call.name() + ", last attempt at " + address);
    }

    /** Returns the most informative error: a node's error, or else a TLS failure, is preferred to a later timeout or connection failure. */
    private RegistryException reason(RegistryException last) {
        RegistryException said = told == null && last.reason() == ErrorReason.UNREACHABLE ? handshake : told;
        boolean explains = last.reason() == ErrorReason.UNREACHABLE
                || last.reason() == ErrorReason.INDETERMINATE
                || last.reason() == ErrorReason.DEADLINE_PASSED;
        return said != null && explains ? said : last;
    }

    private void end(RegistryException last) {
        if (!maybeApplied || StatusMapper.isDecided(last)) {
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
        Throwable cause =
                thrown instanceof CompletionException && thrown.getCause() != null ? thrown.getCause() : thrown;
        if (cause instanceof AttemptFailure failure) {
            return failure;
        }
        Status status = cause instanceof CancellationException ? Status.CANCELLED : Status.UNKNOWN;
        return new AttemptFailure(status.withCause(cause), null, true);
    }
}
