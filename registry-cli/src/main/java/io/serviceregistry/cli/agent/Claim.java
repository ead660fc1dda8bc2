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
 * Keeps one instance of the agent registered with its desired spec, registering it again when necessary.
 *
 * <p>A change that an update cannot express requires a new registration, which replaces the previous one without a gap. Only one
 * registration is in flight at a time, because otherwise the older one might arrive last. If another client takes over the instance id, the
 * instance is registered again only after that client's registration is gone.
 *
 * <p>Not thread-safe. Never blocks.
 */
final class Claim {
    private static final RegistrationOptions OPTIONS =
            RegistrationOptions.DEFAULT.keptOnExit(); // the agent drains before it deregisters
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final RegistryClient client;
    /** The active registration. It is renewed and receives check results until its replacement is registered. */
    private Attempt current;

    private @Nullable Attempt successor;
    private String words = "registering";
    private boolean explained;

    Claim(RegistryClient client, InstanceSpec spec, long nowNanos) {
        this.client = client;
        this.current = new Attempt(client.keepRegistered(spec, OPTIONS), nowNanos);
    }

    /** Takes the next step, if one is due, to make the registered instance match the given spec. */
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
                successor = null; // a retry is pointless until the spec changes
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

    /** Returns true if closing now might leave the instance registered, because the client retries a deregistration for only seconds. */
    boolean awaitsRegistry() {
        RegistrationState state = current.registration.state();
        return current.registration.refusal().isEmpty()
                && (state instanceof RegistrationState.Unreachable
                        || (state instanceof RegistrationState.Registered && !isDraining()));
    }

    /** Returns a human-readable description of the registration state as of the last reconciliation step. */
    String words() {
        return words;
    }

    /** Starts deregistering the instance. Closing the client also waits for the deregistration. */
    CompletableFuture<Void> close() {
        return successor == null ? current.close() : CompletableFuture.allOf(current.close(), successor.close());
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

    private void describe(Registration registration, RegistrationState state, boolean overdue) {
        Optional<AccessRefusedException> refusal = registration.refusal();
        if (state instanceof RegistrationState.Registered registered) {
            words = "registered, lease " + registered.leaseId();
        } else if (state instanceof RegistrationState.Rejected rejected
                && !(rejected.cause() instanceof InstanceExistsException)) {
            words = "rejected: " + rejected.cause().getMessage();
        } else if (state.isFinal()) {
            words = "another client has registered this id; waiting until it is free";
        } else if (refusal.isPresent()) {
            words = ErrorReport.of(refusal.get()).message() + "; retrying";
        } else if (state instanceof RegistrationState.Unreachable) {
            words = "no node responds to renewals; retrying";
        } else if (overdue && !explained) {
            explain(registration);
        }
        explained = overdue && state instanceof RegistrationState.Registering;
    }

    /** Gets the reason why a registration is still pending. The client exposes it only in the exception of a wait that times out. */
    private void explain(Registration registration) {
        try {
            registration.awaitRegistered(Duration.ZERO);
        } catch (RegistryException e) {
            words = String.valueOf(e.getMessage())
                            .replace(registration.spec().key() + " is not registered after 0 ms", "still registering")
                    + "; retrying";
        }
    }
}
