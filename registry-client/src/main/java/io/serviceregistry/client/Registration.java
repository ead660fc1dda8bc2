package io.serviceregistry.client;

import io.serviceregistry.client.internal.call.BlockingCalls;
import io.serviceregistry.client.internal.lease.AutoRenewedRegistration;
import io.serviceregistry.client.internal.lease.Departure;
import io.serviceregistry.client.internal.lease.JvmExitCause;
import io.serviceregistry.client.internal.lease.UpdatableField;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * A handle to an instance that the client keeps registered, returned by {@link RegistryClient#keepRegistered}.
 *
 * <p>The client renews the lease every third of its TTL, and fails over to another node if a renewal gets no response within a ninth of the
 * TTL. It keeps trying through outages of any length. If the registry no longer has the lease, the client re-registers with the latest
 * spec.
 *
 * <p>If a newer registration of the same instance replaces this one, this one is {@linkplain RegistrationState.Fenced fenced} until the newer
 * one has ended. A registration stops on its own only if the registry permanently rejects it. Both are reported by {@link #state()} and to
 * the {@link RegistrationListener}.
 *
 * <p>This class is thread-safe.
 */
public final class Registration implements AutoCloseable {

    private final AutoRenewedRegistration kept;
    private final Duration closeTimeout;

    Registration(AutoRenewedRegistration kept, Duration closeTimeout) {
        this.kept = kept;
        this.closeTimeout = closeTimeout;
    }

    /** Returns the current state of this registration. */
    public RegistrationState state() {
        return kept.state().current();
    }

    /**
     * Returns the access error if the registry currently denies this caller, or empty once the instance is registered again. After a denial
     * the client retries at least every 10 s.
     */
    public Optional<AccessRefusedException> refusal() {
        return kept.state().refusal();
    }

    /** Returns the latest spec of the instance, including updates that the registry has not acknowledged yet. */
    public InstanceSpec spec() {
        return kept.spec();
    }

    /** Returns a snapshot of the renewal and re-registration counters. */
    public RegistrationCounters counters() {
        return kept.state().counters();
    }

    /**
     * Blocks until the instance is registered. The client keeps trying to register after a timeout.
     *
     * @return the lease id and the revision of the registration; any read at or after that revision includes the instance
     * @throws UnavailableException if the timeout elapses or the thread is interrupted. Its outcome refers only to the wait: the instance
     *     may already be registered, or may be later
     * @throws AccessRefusedException immediately, while the registry denies access
     * @throws LeaseReplacedException immediately, while a newer registration has fenced this one
     * @throws RegistryException if the registry has permanently rejected the registration
     * @throws IllegalStateException if this registration is closed
     */
    public RegistrationState.Registered awaitRegistered(Duration timeout) {
        RegistrationState state;
        try {
            state = kept.state()
                    .await(
                            current -> current instanceof RegistrationState.Registered
                                    || current instanceof RegistrationState.Fenced
                                    || current.isFinal()
                                    || refusal().isPresent(),
                            timeout.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw BlockingCalls.interrupted(false, e);
        }
        return registeredOrThrow(state, " after " + timeout.toMillis() + " ms");
    }

    /**
     * Returns a future that completes when the instance is first registered, on a client thread that may block. If the registration stops,
     * is fenced or is denied access first, the future fails with the exception that {@link #awaitRegistered} would throw. Cancelling the
     * future does not affect the registration.
     */
    public CompletableFuture<RegistrationState.Registered> registered() {
        return kept.state().settled().thenApply(state -> registeredOrThrow(state, ""));
    }

    private RegistrationState.Registered registeredOrThrow(RegistrationState state, String when) {
        if (state instanceof RegistrationState.Registered registered) {
            return registered;
        }
        if (state instanceof RegistrationState.Rejected rejected) {
            throw rejected.cause();
        }
        if (state instanceof RegistrationState.Fenced) {
            ErrorDetails details = new ErrorDetails(ErrorReason.LEASE_REPLACED, Outcome.NOT_APPLIED, false, Map.of());
            throw new LeaseReplacedException("a newer registration has replaced " + spec().key(), details, null);
        }
        if (state instanceof RegistrationState.Closed) {
            throw new IllegalStateException("registration: closed (expected: open)");
        }
        Optional<AccessRefusedException> refusal = refusal();
        if (refusal.isPresent()) {
            throw refusal.get();
        }
        throw BlockingWaits.timedOut(
                spec().key() + " is not registered" + when, kept.lastFailure().orElse(null));
    }

    /**
     * Changes the reported status of the instance. Later re-registrations also use the new status. Each call is a write, even if
     * it repeats the previous value, so it replaces a value that an operator has set in the meantime.
     *
     * @return a future without a timeout that completes when the registry has applied the change. It fails with
     *     {@link InvalidFieldException} if the value is rejected, and with {@link IllegalStateException} if the registration stops first
     *     or is fenced. A fenced registration still uses the change when it registers again
     */
    public CompletableFuture<Void> updateStatus(ReportedStatus status) {
        return kept.changeStatus(status, JvmExitCause.isExiting());
    }

    /** Replaces all metadata of the instance. The returned future behaves like that of {@link #updateStatus}. */
    public CompletableFuture<Void> updateMetadata(Map<String, String> metadata) {
        Map<String, String> copy = Map.copyOf(metadata);
        return kept.change(spec -> spec.withMetadata(copy), UpdatableField.METADATA);
    }

    /** Replaces all health checks of the instance. The returned future behaves like that of {@link #updateStatus}. */
    public CompletableFuture<Void> updateChecks(List<Check> checks) {
        List<Check> copy = List.copyOf(checks);
        return kept.change(spec -> spec.withChecks(copy), UpdatableField.CHECKS);
    }

    /**
     * Changes the load balancing weight of the instance. The returned future behaves like that of {@link #updateStatus}.
     *
     * @throws IllegalArgumentException if {@code weight} is not positive
     */
    public CompletableFuture<Void> updateWeight(int weight) {
        if (weight <= 0) {
            throw new IllegalArgumentException("weight: " + weight + " (expected: > 0)");
        }
        return kept.change(spec -> spec.withWeight(weight), UpdatableField.WEIGHT);
    }

    /** Starts to {@linkplain #close close} this registration without blocking, and returns a future that completes when it has stopped. */
    public CompletableFuture<Void> closeAsync() {
        return state().isFinal() ? CompletableFuture.completedFuture(null) : kept.close(closeTimeout);
    }

    /**
     * Like {@link #close}, but reports a crash: the instance counts as lost, and its service raises an alert if it has no other instance.
     * Call this before {@code System.exit} with a failure, whose exit code the shutdown hook cannot see.
     *
     * @param reason the cause for the change history, which keeps 255 characters. It should contain no secrets
     * @return false if the registry has not recorded the crash, for example because it is unreachable or its feature level is below 14
     */
    public boolean closeAsCrashed(String reason) {
        BlockingCalls.await(closeAsCrashedAsync(reason), closeTimeout.plusSeconds(1));
        return kept.isCrashRecorded();
    }

    /** Like {@link #closeAsCrashed}, but does not block. The future completes when this registration has stopped. */
    public CompletableFuture<Boolean> closeAsCrashedAsync(String reason) {
        Departure crash = Departure.crash(reason);
        return state().isFinal()
                ? CompletableFuture.completedFuture(kept.isCrashRecorded())
                : kept.close(closeTimeout, crash).thenApply(closed -> kept.isCrashRecorded());
    }

    /**
     * Stops renewing the lease and deregisters the instance, unless {@link RegistrationOptions#deregisterOnClose} is false. The request
     * carries the lease id, so it never removes a newer registration. Blocks for up to the client's close timeout; if deregistration fails,
     * the lease is left to expire. Has no effect if this registration has already stopped.
     *
     * <p>Reports a planned stop, unless the JVM is exiting because of an uncaught exception.
     */
    @Override
    public void close() {
        BlockingCalls.await(closeAsync(), closeTimeout.plusSeconds(1));
    }
}
