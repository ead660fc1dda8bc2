package io.serviceregistry.client;

import io.serviceregistry.client.internal.watch.KeptWatch;
import java.time.Duration;

/** Waits for watches. */
final class WatchWaiting {

    private WatchWaiting() {}

    /**
     * Waits until the watch follows. It goes on trying when the wait is over.
     *
     * @throws UnavailableException if the timeout passed first
     * @throws RegistryException if the registry refused the query or the caller: as the registry said
     * @throws IllegalStateException if it is closed
     */
    static void awaitFollowing(KeptWatch watch, Duration timeout) {
        WatchState state;
        try {
            state = watch.await(
                    current -> current instanceof WatchState.Following
                            || current.isFinal()
                            || current.refusal().isPresent(),
                    timeout.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw CallInterruption.of(false, e);
        }
        if (state instanceof WatchState.Rejected rejected) {
            throw rejected.cause();
        }
        if (state.refusal().isPresent()) {
            throw state.refusal().get();
        }
        if (state instanceof WatchState.Closed) {
            throw new IllegalStateException("watch: closed (expected: open)");
        }
        if (state instanceof WatchState.Connecting connecting) {
            throw Overdue.because(
                    "the watch of " + watch.query().services() + " has heard of no state after " + timeout.toMillis()
                            + " ms",
                    connecting.cause());
        }
    }
}
