package io.serviceregistry.cli.agent;

import io.serviceregistry.cli.outcome.CliErrorReport;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.FeatureLevelTooLowException;
import io.serviceregistry.client.InstanceExistsException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one instance of the agent registered with its desired spec, registering it again when necessary.
 *
 * <p>A change that an update cannot express requires a new registration, which replaces the previous one without a gap. Only one
 * registration is in flight at a time, because otherwise the older one might arrive last. If another client takes over the instance id, the
 * instance is registered again only after that client's registration is gone.
 *
 * <p>Not thread-safe. Never blocks.
 */
final class InstanceRegistrar {
    private static final RegistrationOptions OPTIONS =
            RegistrationOptions.DEFAULT.keptOnExit(); // the agent drains before it deregisters
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final RegistryClient client;
    /** The active registration. It is renewed and receives check results until its replacement is registered. */
    private RegistrationAttempt current;

    private @Nullable RegistrationAttempt successor;
    private String statusText = "registering";
    private boolean pendingReasonAdded;

    InstanceRegistrar(RegistryClient client, InstanceSpec spec, long nowNanos) {
        this.client = client;
        this.current = new RegistrationAttempt(client, spec, OPTIONS, nowNanos);
    }

    /** Takes the next step, if one is due, to make the registered instance match the given spec. */
    void reconcile(InstanceSpec desired, long nowNanos) {
        if (current.registration.state() instanceof RegistrationState.Fenced) {
            var unused = current.close(); // it would return with outdated check results
        }
        RegistrationAttempt latest = successor == null ? current : successor;
        RegistrationState state = latest.registration.state();
        boolean overdue = nowNanos - latest.startNanos >= RETRY_NANOS;
        updateStatusText(latest.registration, state, overdue);
        if (successor == null) {
            if (state.isFinal() && overdue) {
                current = new RegistrationAttempt(client, desired, OPTIONS.onlyIfAbsent(), nowNanos);
            } else if (state instanceof RegistrationState.Registered && !current.canUpdateTo(desired)) {
                successor = new RegistrationAttempt(client, desired, OPTIONS, nowNanos);
            }
        } else if (state instanceof RegistrationState.Rejected rejected) {
            if (!latest.canUpdateTo(desired) || current.registration.state().isFinal()) {
                successor = null; // a retry is pointless until the spec changes
            } else if (overdue && rejected.cause() instanceof FeatureLevelTooLowException) {
                successor =
                        new RegistrationAttempt(client, desired, OPTIONS, nowNanos); // an upgrade ends this rejection
            }
        } else if (!(state instanceof RegistrationState.Registering)) {
            var unused = current.close();
            current = latest;
            successor = null;
        }
        current.sendUpdate(desired, nowNanos);
    }

    boolean isDraining() {
        return current.isDraining();
    }

    /** Returns true if closing now might leave the instance registered, because the client retries a deregistration for only seconds. */
    boolean awaitsRegistry() {
        RegistrationState state = current.registration.state();
        return current.registration.refusal().isEmpty()
                && (state instanceof RegistrationState.Unreachable
                        || (state instanceof RegistrationState.Registered && !isDraining()));
    }

    /** Returns a human-readable description of the registration state as of the last reconciliation step. */
    String statusText() {
        return statusText;
    }

    /** Starts deregistering the instance. Closing the client also waits for the deregistration. */
    CompletableFuture<Void> close() {
        return successor == null ? current.close() : CompletableFuture.allOf(current.close(), successor.close());
    }

    /** Like {@link #close}, but reports a crash. The result is true if the registry has recorded it. */
    CompletableFuture<Boolean> closeAsCrashed(String reason) {
        CompletableFuture<Boolean> recorded = current.registration.closeAsCrashedAsync(reason);
        return successor == null
                ? recorded
                : recorded.thenCombine(successor.registration.closeAsCrashedAsync(reason), Boolean::logicalOr);
    }

    /** Returns the ids of the leases that the registry has granted. */
    List<Long> leaseIds() {
        return Stream.concat(Stream.of(current), Stream.ofNullable(successor))
                .map(attempt -> attempt.registration.state())
                .flatMap(state -> state instanceof RegistrationState.Registered registered
                        ? Stream.of(registered.leaseId())
                        : state instanceof RegistrationState.Unreachable unreachable
                                ? Stream.of(unreachable.leaseId())
                                : Stream.empty())
                .toList();
    }

    private void updateStatusText(Registration registration, RegistrationState state, boolean overdue) {
        Optional<AccessRefusedException> refusal = registration.refusal();
        if (state instanceof RegistrationState.Registered registered) {
            statusText = "registered, lease " + registered.leaseId();
        } else if (state instanceof RegistrationState.Rejected rejected
                && !(rejected.cause() instanceof InstanceExistsException)) {
            statusText = "rejected: " + rejected.cause().getMessage();
        } else if (state.isFinal() || state instanceof RegistrationState.Fenced) {
            statusText = "another client has registered this id; waiting until it is free";
        } else if (refusal.isPresent()) {
            statusText = CliErrorReport.of(refusal.get()).message() + "; retrying";
        } else if (state instanceof RegistrationState.Unreachable) {
            statusText = "no node responds to renewals; retrying";
        } else if (overdue && !pendingReasonAdded) {
            addPendingReason(registration);
        }
        pendingReasonAdded = overdue && state instanceof RegistrationState.Registering;
    }

    /** Gets the reason why a registration is still pending. The client exposes it only in the exception of a wait that times out. */
    private void addPendingReason(Registration registration) {
        try {
            registration.awaitRegistered(Duration.ZERO);
        } catch (RegistryException e) {
            statusText = String.valueOf(e.getMessage())
                            .replace(registration.spec().key() + " is not registered after 0 ms", "still registering")
                    + "; retrying";
        }
    }
}
