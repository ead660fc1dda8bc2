package io.serviceregistry.client.internal.concurrent;

import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Holds the state of a state machine. One thread sets it, and any thread may read it or wait for it. */
public abstract class AwaitableState<S> {
    private S current;

    protected AwaitableState(S initial) {
        this.current = initial;
    }

    public final synchronized S current() {
        return current;
    }

    /** Waits until the state matches {@code wanted} or the timeout elapses, and returns the state at that time. */
    public synchronized S await(Predicate<S> wanted, long timeoutNanos) throws InterruptedException {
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

    /** Sets the state, and wakes up all waiting threads. */
    protected final synchronized void set(S next) {
        current = next;
        notifyAll();
    }
}
