package io.serviceregistry.client.internal.lock;

import io.serviceregistry.client.ErrorDetails;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.IndeterminateException;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.UnavailableException;
import io.serviceregistry.client.internal.call.BlockingCalls;
import io.serviceregistry.client.internal.call.CallRetrySafety;
import io.serviceregistry.client.lock.LockSpec;
import io.serviceregistry.client.lock.SessionNotFoundException;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.AcquireLockResponse;
import io.serviceregistry.proto.v1.LockServiceGrpc;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One request for a lock, run by the waiting thread.
 *
 * <p>The request uses a session of its own, and closes it unless the lock is returned to the caller. Releasing only the lock would not be
 * enough: a delayed AcquireLock could be applied afterwards, and a session that is still renewed would then hold the lock forever.
 */
final class LockAcquisition {
    /** Maximum duration of one long poll. Each poll is a Raft entry, so a shorter one makes waiters more expensive. */
    private static final long MAX_POLL_MILLIS = 10_000;

    /** Pause after a transient error, in addition to the backoff within the failed call. */
    private static final long RETRY_DELAY_MILLIS = 200;

    /** Longer waits count as this one, which cannot overflow. */
    static final Duration UNLIMITED = Duration.ofDays(100 * 365);

    private final CoordinationContext context;
    private final String namespace;
    private final LockSpec spec;
    private final long deadlineNanos;
    private final CompletableFuture<?> cancelled;

    LockAcquisition(
            CoordinationContext context,
            String namespace,
            LockSpec spec,
            Duration wait,
            CompletableFuture<?> cancelled) {
        this.context = context;
        this.namespace = namespace;
        this.spec = spec;
        this.deadlineNanos = context.sessions().nowNanos()
                + (wait.isNegative() ? 0 : wait.compareTo(UNLIMITED) > 0 ? UNLIMITED.toNanos() : wait.toNanos());
        this.cancelled = cancelled;
    }

    /** Returns the lock, or empty if the wait has ended or was cancelled. */
    Optional<SessionLock> run() {
        RenewedSession session = null;
        boolean connected = false;
        try {
            while (!cancelled.isDone()) {
                context.requireOpen();
                try {
                    if (session == null || !session.isOpen()) {
                        close(session);
                        session = context.sessions()
                                .open(namespace, spec.name(), spec.ttl(), cancelled)
                                .orElse(null);
                        connected = true;
                        continue;
                    }
                    Optional<AcquireLockResponse> response = poll(session);
                    if (response.isPresent() && response.get().getAcquired() && session.isOpen()) {
                        SessionLock lock =
                                new SessionLock(spec.name(), response.get().getToken(), session);
                        session = null; // now owned by the caller
                        return Optional.of(lock);
                    }
                    if (remainingMillis() == 0) {
                        return session.isOpen() || cancelled.isDone() ? Optional.empty() : sessionLost();
                    }
                } catch (UnavailableException | IndeterminateException | SessionNotFoundException e) {
                    if (!connected
                            || remainingMillis() == 0
                            || Thread.currentThread().isInterrupted()) {
                        throw e;
                    }
                    if (e instanceof SessionNotFoundException) {
                        close(session);
                    }
                    BlockingCalls.await(cancelled, Duration.ofMillis(Math.min(RETRY_DELAY_MILLIS, remainingMillis())));
                }
            }
            return Optional.empty();
        } finally {
            close(session);
        }
    }

    /** Joins the queue or stays in it, and waits for one poll. Repeating the request is harmless, so it has no request id. */
    private Optional<AcquireLockResponse> poll(RenewedSession session) {
        // A frozen node delays the waiter by one poll, which is shorter than the delay caused by a crashed holder.
        long waitMillis = Math.min(remainingMillis(), Math.min(spec.ttl().toMillis() / 3, MAX_POLL_MILLIS));
        AcquireLockRequest request = AcquireLockRequest.newBuilder()
                .setNamespace(namespace)
                .setName(spec.name())
                .setSessionId(session.id())
                .setValue(spec.value())
                .setWaitMillis(waitMillis)
                .build();
        return BlockingCalls.joinUnless(
                context.router()
                        .call(
                                namespace,
                                calls -> calls.longPoll(
                                        LockServiceGrpc.getAcquireLockMethod(),
                                        request,
                                        CallRetrySafety.REPEATABLE_WRITE,
                                        waitMillis,
                                        AcquireLockResponse::getHeader)),
                session.ended(),
                cancelled);
    }

    private Optional<SessionLock> sessionLost() {
        throw new UnavailableException(
                "AcquireLock: the session was lost while it waited for " + spec.name(),
                new ErrorDetails(ErrorReason.UNREACHABLE, Outcome.NOT_APPLIED, true, Map.of()),
                null);
    }

    private long remainingMillis() {
        return Math.max(
                0,
                TimeUnit.NANOSECONDS.toMillis(deadlineNanos - context.sessions().nowNanos() + 999_999));
    }

    private static void close(@Nullable RenewedSession session) {
        if (session != null) {
            session.close();
        }
    }
}
