package io.serviceregistry.examples.registration;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.RegistrationListener;
import io.serviceregistry.client.RegistrationState;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Prints one line for each event of a registration. The client recovers from most events itself, so a service has to react only to a final
 * state.
 */
public final class RegistrationReporter implements RegistrationListener {

    private final Consumer<String> out;
    private final CompletableFuture<RegistrationState> finalState = new CompletableFuture<>();
    private boolean refused;

    /** Creates a listener that passes its lines to {@code out}. */
    public RegistrationReporter(Consumer<String> out) {
        this.out = out;
    }

    @Override
    public void stateChanged(RegistrationState previous, RegistrationState current) {
        if (current instanceof RegistrationState.Registered registered) {
            refused = false;
            out.accept(describeRegistration(previous) + ", lease " + registered.leaseId());
        } else if (current instanceof RegistrationState.Unreachable && !refused) {
            out.accept("the registry is unreachable; still serving");
        } else if (current instanceof RegistrationState.Registering again && again.previousLeaseId() != 0) {
            out.accept("lease " + again.previousLeaseId() + " is unknown to the registry; registering again");
        } else if (current instanceof RegistrationState.Fenced) {
            out.accept("another process has registered under this id; exiting");
        } else if (current instanceof RegistrationState.Rejected rejected) {
            out.accept("rejected: " + rejected.cause().getMessage());
        }
        if (current.isFinal() || current instanceof RegistrationState.Fenced) {
            finalState.complete(current);
        }
    }

    private static String describeRegistration(RegistrationState previous) {
        if (previous instanceof RegistrationState.Unreachable) {
            return "the registry is back";
        }
        boolean again = previous instanceof RegistrationState.Registering before && before.previousLeaseId() != 0;
        return again ? "registered again" : "registered";
    }

    @Override
    public void refused(AccessRefusedException refusal) {
        refused = true;
        out.accept("access denied, retrying: " + refusal.getMessage());
    }

    @Override
    public void recovered(long leaseId) {
        out.accept("lease " + leaseId + " had expired and is valid again");
    }

    /** Returns a future that completes if the registration is fenced, rejected or closed, which may never happen. */
    public CompletableFuture<RegistrationState> finalState() {
        return finalState.copy();
    }
}
