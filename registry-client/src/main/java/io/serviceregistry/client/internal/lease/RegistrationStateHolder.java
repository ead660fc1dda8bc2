package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.RegistrationCounters;
import io.serviceregistry.client.RegistrationListener;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.internal.concurrent.AwaitableState;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the state of a registration to its listener, its counters and waiting threads. The scheduler's thread changes the state, and
 * any thread may call the public methods.
 */
public final class RegistrationStateHolder extends AwaitableState<RegistrationState> {
    private static final ClientLog log = ClientLog.of(AutoRenewedRegistration.class);

    private final InstanceKey key;
    private final RegistrationListener listener;
    private final RegistrationDependencies env;
    private volatile RegistrationCounters counts = new RegistrationCounters(0, 0, 0);
    private volatile CompletableFuture<RegistrationState> settled = new CompletableFuture<>();
    private @Nullable AccessRefusedException refusal; // guarded by this

    RegistrationStateHolder(InstanceKey key, RegistrationListener listener, RegistrationDependencies env) {
        super(new RegistrationState.Registering(0));
        this.key = key;
        this.listener = listener;
        this.env = env;
    }

    /** Returns the last access error, if any. It is cleared when the instance is registered again. */
    public synchronized Optional<AccessRefusedException> refusal() {
        return Optional.ofNullable(refusal);
    }

    /** Returns the numbers of renewals, recoveries and re-registrations. Thread-safe. */
    public RegistrationCounters counters() {
        return counts;
    }

    /**
     * Returns a future that completes on the first successful registration, on fencing or on termination. It fails if access is denied
     * before then. Thread-safe.
     */
    public CompletableFuture<RegistrationState> settled() {
        return settled;
    }

    boolean isFenced() {
        return current() instanceof RegistrationState.Fenced;
    }

    void transitionTo(RegistrationState next) {
        RegistrationState previous = current();
        if (!previous.equals(next)) {
            synchronized (this) {
                if (next instanceof RegistrationState.Registered) {
                    refusal = null;
                }
                set(next);
            }
            env.notifier().dispatch(() -> listener.stateChanged(previous, next));
        }
        if (next instanceof RegistrationState.Registered || isFenced() || next.isFinal()) {
            CompletableFuture<RegistrationState> awaited = settled;
            env.notifier().completions().execute(() -> awaited.complete(next));
        }
    }

    /** Records that a lease was granted, before the state changes. */
    void onLeaseGranted(boolean first) {
        if (!first) {
            counts = new RegistrationCounters(counts.renewals(), counts.recoveries(), counts.reRegistrations() + 1);
            env.renewer().counts().reRegistered();
        } else if (refusal().isPresent() || isFenced()) {
            settled = new CompletableFuture<>(); // the previous future has reported that obstacle
        }
    }

    void onRenewed(long leaseId, long revision, boolean recovered) {
        if (recovered) {
            log.warn("Lease {} of {} had expired and was recovered by a renewal", leaseId, key);
            env.notifier().dispatch(() -> listener.recovered(leaseId));
        }
        if (current() instanceof RegistrationState.Unreachable) {
            transitionTo(new RegistrationState.Registered(leaseId, revision));
        }
        // Count last, so that a reader of the count also sees the new state.
        long recoveries = counts.recoveries() + (recovered ? 1 : 0);
        counts = new RegistrationCounters(counts.renewals() + 1, recoveries, counts.reRegistrations());
    }

    void onUnreachable(long leaseId, long revision, long lastRenewedNanos) {
        if (current() instanceof RegistrationState.Registered) {
            long elapsedNanos = env.scheduler().nowNanos() - lastRenewedNanos;
            transitionTo(new RegistrationState.Unreachable(
                    leaseId, revision, env.wallClock().instant().minusNanos(elapsedNanos)));
        }
    }

    /** Records an access error, and reports it unless the previous one had the same reason. */
    void onDenied(AccessRefusedException denial, boolean neverRegistered) {
        boolean known =
                refusal().filter(last -> last.reason() == denial.reason()).isPresent();
        synchronized (this) {
            refusal = denial;
            notifyAll();
        }
        if (known) {
            return;
        }
        log.warn("The registry denied access for {}; retrying: {}", key, denial.getMessage());
        env.notifier().dispatch(() -> listener.refused(denial));
        if (neverRegistered) {
            CompletableFuture<RegistrationState> awaited = settled;
            env.notifier().completions().execute(() -> awaited.completeExceptionally(denial));
        }
    }

    void onDeregistered(long revision) {
        env.notifier().dispatch(() -> listener.deregistered(revision));
    }
}
