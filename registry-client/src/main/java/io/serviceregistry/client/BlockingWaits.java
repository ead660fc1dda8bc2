package io.serviceregistry.client;

import io.serviceregistry.client.internal.call.BlockingCalls;
import io.serviceregistry.client.internal.watch.ReconnectingWatch;
import io.serviceregistry.client.internal.watch.WatchStateHolder;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Implements the waits of the blocking API, and creates their exceptions. The awaited work continues in the background. */
final class BlockingWaits {
    private BlockingWaits() {}

    /** Returns a timeout exception whose reason and cause are those of the last failed attempt, if there was one. */
    static UnavailableException timedOut(String what, @Nullable RegistryException failure) {
        ErrorReason reason = failure == null ? ErrorReason.UNREACHABLE : failure.reason();
        return new UnavailableException(
                what + ": " + (failure == null ? "no response yet" : failure.getMessage()),
                new ErrorDetails(reason, Outcome.NOT_APPLIED, true, Map.of()),
                failure);
    }

    /** Blocks until the watch is in sync, with the exceptions of {@link InstanceWatch#awaitSynced}. */
    static void awaitSynced(ReconnectingWatch watch, Duration timeout) {
        WatchState state;
        try {
            state = watch.await(
                    current -> current instanceof WatchState.Following
                            || current.isFinal()
                            || WatchStateHolder.findBlockingError(current).isPresent(),
                    timeout.toNanos());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw BlockingCalls.interrupted(false, e);
        }
        if (state instanceof WatchState.Rejected rejected) {
            throw rejected.cause();
        }
        WatchStateHolder.findBlockingError(state).ifPresent(error -> {
            throw error;
        });
        if (state instanceof WatchState.Closed) {
            throw new IllegalStateException("watch: closed (expected: open)");
        }
        if (state instanceof WatchState.Connecting connecting) {
            throw timedOut(
                    "the watch of " + watch.query().services() + " is not in sync after " + timeout.toMillis() + " ms",
                    connecting.cause());
        }
    }
}
