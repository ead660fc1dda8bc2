package io.serviceregistry.bench.load;

import java.time.Duration;

/** Counts the calls in flight, so that a run can wait for them to complete. Thread-safe. */
public final class InFlightCounter {
    /** Maximum wait for calls in flight; longer than the deadline of a gRPC call. */
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private int count;

    /** Records the start of a call. */
    public synchronized void enter() {
        count++;
    }

    /** Records the completion of a call. */
    public synchronized void exit() {
        count--;
        if (count == 0) {
            notifyAll();
        }
    }

    synchronized int count() {
        return count;
    }

    /** Blocks until no call is in flight. */
    public synchronized void awaitZero() {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        try {
            while (count > 0) {
                long leftMillis = (deadline - System.nanoTime()) / 1_000_000;
                if (leftMillis <= 0) {
                    throw new IllegalStateException("timed out waiting for calls in flight: " + count);
                }
                wait(leftMillis);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for calls in flight", e);
        }
    }
}
