package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.RegistrationState;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Holds the state of a registration. One thread sets it, and any thread may read it or wait for it. */
public final class RegistrationStateHolder {

    private RegistrationState current;
    private @Nullable AccessRefusedException refusal;

    RegistrationStateHolder(RegistrationState initial) {
        this.current = initial;
    }

    public synchronized RegistrationState current() {
        return current;
    }

    /** Returns the last access error, if any. It is cleared when the instance is registered again. */
    public synchronized Optional<AccessRefusedException> refusal() {
        return Optional.ofNullable(refusal);
    }

    /** Waits until the state matches {@code wanted} or the timeout elapses, and returns the state at that time. */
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

    synchronized void recordDenial(AccessRefusedException cause) {
        refusal = cause;
        notifyAll();
    }
}
