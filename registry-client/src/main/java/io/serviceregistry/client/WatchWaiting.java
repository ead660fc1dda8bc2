package io.serviceregistry.client;

import io.serviceregistry.client.internal.watch.KeptWatch;
import java.time.Duration;

/** Implements the blocking wait until a watch or view is in sync with the registry. */
final class WatchWaiting {

    private WatchWaiting() {}

    /** Blocks until the watch is in sync, with the exceptions of {@link InstanceWatch#awaitSynced}. */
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
                    "the watch of " + watch.query().services() + " is not in sync after " + timeout.toMillis() + " ms",
                    connecting.cause());
        }
    }
}
