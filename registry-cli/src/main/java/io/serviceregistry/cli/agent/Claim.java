package io.serviceregistry.cli.agent;

import io.serviceregistry.cli.outcome.ErrorReport;
import io.serviceregistry.client.AccessRefusedException;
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
 * An agent's hold on one instance in the registry, over as many registrations as that takes.
 *
 * <p>What no update can change takes a new registration, which replaces the former without a gap. Only one is underway at a time, or
 * the older might arrive last. An instance that somebody else has taken over is left to him, and claimed again once it is gone.
 *
 * <p>For one thread at a time; never blocks.
 */
final class Claim {
    private static final RegistrationOptions OPTIONS =
            RegistrationOptions.DEFAULT.keptOnExit(); // the agent drains first
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final RegistryClient client;
    /** Renewed, and told of checks, until a successor is registered. */
    private Attempt current;

    private @Nullable Attempt successor;
    private String words = "registering";
    private boolean explained;

    Claim(RegistryClient client, InstanceSpec spec, long nowNanos) {
        this.client = client;
        this.current = new Attempt(client.keepRegistered(spec, OPTIONS), nowNanos);
    }

    /** Takes the next step towards this spec, if one is due. */
    void pursue(InstanceSpec wanted, long nowNanos) {
        Attempt latest = successor == null ? current : successor;
        RegistrationState state = latest.registration.state();
        boolean overdue = nowNanos - latest.beganNanos >= RETRY_NANOS;
        describe(latest.registration, state, overdue);
        if (successor == null) {
            if (state.isFinal() && overdue) {
                current = new Attempt(client.keepRegistered(wanted, OPTIONS.onlyIfAbsent()), nowNanos);
            } else if (state instanceof RegistrationState.Registered && !current.canUpdateTo(wanted)) {
                successor = new Attempt(client.keepRegistered(wanted, OPTIONS), nowNanos);
            }
        } else if (state instanceof RegistrationState.Rejected) {
            if (!latest.canUpdateTo(wanted) || current.registration.state().isFinal()) {
                successor = null; // until then, asking again would get the same answer
            }
        } else if (!(state instanceof RegistrationState.Registering)) {
            var unused = current.close();
            current = latest;
            successor = null;
        }
        current.tell(wanted, nowNanos);
    }

    boolean isDraining() {
        return current.isDraining();
    }

    /** Whether closing now might leave the instance behind: the client tries to deregister for seconds only. */
    boolean awaitsRegistry() {
        RegistrationState state = current.registration.state();
        return current.registration.refusal().isEmpty()
                && (state instanceof RegistrationState.Unreachable
                        || (state instanceof RegistrationState.Registered && !isDraining()));
    }

    /** How it stood at the last step, for people. */
    String words() {
        return words;
    }

    /** Begins to deregister; closing the client waits for that too. */
    CompletableFuture<Void> close() {
        return successor == null ? current.close() : CompletableFuture.allOf(current.close(), successor.close());
    }

    /** Returns the leases that the registry has confirmed. */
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

    private void describe(Registration registration, RegistrationState state, boolean overdue) {
        Optional<AccessRefusedException> refusal = registration.refusal();
        if (state instanceof RegistrationState.Registered registered) {
            words = "registered, lease " + registered.leaseId();
        } else if (state instanceof RegistrationState.Rejected rejected
                && !(rejected.cause() instanceof InstanceExistsException)) {
            words = "refused: " + rejected.cause().getMessage();
        } else if (state.isFinal()) {
            words = "somebody else has registered this id; waiting until it is free";
        } else if (refusal.isPresent()) {
            words = ErrorReport.of(refusal.get()).message() + "; trying on";
        } else if (state instanceof RegistrationState.Unreachable) {
            words = "no node answers renewals; trying on";
        } else if (overdue && !explained) {
            explain(registration);
        }
        explained = overdue && state instanceof RegistrationState.Registering;
    }

    /** The client says why it is not registered only to somebody who has waited in vain. */
    private void explain(Registration registration) {
        try {
            registration.awaitRegistered(Duration.ZERO);
        } catch (RegistryException e) {
            words = String.valueOf(e.getMessage())
                            .replace(registration.spec().key() + " is not registered after 0 ms", "still registering")
                    + "; trying on";
        }
    }
}
