package io.serviceregistry.client;

import io.serviceregistry.client.internal.watch.ReconnectingWatch;
import java.time.Duration;

/** Implements the blocking wait until a watch or view is in sync with the registry. */
final class WatchSyncAwaiter {

    private WatchSyncAwaiter() {}

    /** Blocks until the watch is in sync, with the exceptions of {@link InstanceWatch#awaitSynced}. */
    static void awaitSynced(ReconnectingWatch watch, Duration timeout) {
        WatchState state;
        try {
            state = watch.await(
                    current -> current instanceof WatchState.Following
                            || current.isFinal()
                            || current.refusal().isPresent(),
                    timeout.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw InterruptedCalls.toException(false, e);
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
            throw AwaitTimeouts.toException(
                    "the watch of " + watch.query().services() + " is not in sync after " + timeout.toMillis() + " ms",
                    connecting.cause());
        }
    }
}
