package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.RegistrationState;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The state of a registration: set by one thread, read and awaited by any. */
public final class StateCell {

    private RegistrationState current;
    private @Nullable AccessRefusedException refusal;

    StateCell(RegistrationState initial) {
        this.current = initial;
    }

    /** The state now. */
    public synchronized RegistrationState current() {
        return current;
    }

    /** Why the caller was refused, until it is registered again. */
    public synchronized Optional<AccessRefusedException> refusal() {
        return Optional.ofNullable(refusal);
    }

    /** Waits until the state is one of those wanted, or time is up, and answers the state then. */
    public synchronized RegistrationState await(Predicate<RegistrationState> wanted, long timeoutNanos)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeoutNanos;
        while (!wanted.test(current)) {
            long left = deadline - System.nanoTime();
            if (left <= 0) {
                break;
            }
            TimeUnit.NANOSECONDS.timedWait(this, left);
        }
        return current;
    }

    synchronized void set(RegistrationState next) {
        current = next;
        if (next instanceof RegistrationState.Registered) {
            refusal = null;
        }
        notifyAll();
    }

    synchronized void refuse(AccessRefusedException cause) {
        refusal = cause;
        notifyAll();
    }
}
