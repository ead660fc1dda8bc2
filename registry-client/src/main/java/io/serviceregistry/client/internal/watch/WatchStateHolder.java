package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.internal.call.FederationErrors;
import io.serviceregistry.client.internal.concurrent.AwaitableState;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Publishes the state of a watch to its observer and to waiting threads. Only the scheduler's thread changes the state. */
public final class WatchStateHolder extends AwaitableState<WatchState> {
    private final WatchObserver observer;
    private final InstantSource wallClock;
    private volatile CompletableFuture<Void> synced = new CompletableFuture<>();

    WatchStateHolder(WatchObserver observer, InstantSource wallClock) {
        super(new WatchState.Connecting(wallClock.instant(), null));
        this.observer = observer;
        this.wallClock = wallClock;
    }

    /** Returns the error of the last attempt if only an operator can fix it. The watch retries, but callers should not wait for it. */
    public static Optional<RegistryException> findBlockingError(WatchState state) {
        RegistryException cause = state instanceof WatchState.Connecting connecting ? connecting.cause() : null;
        return Optional.ofNullable(cause)
                .filter(error -> error instanceof AccessRefusedException
                        || FederationErrors.isNotLinked(error)
                        || error.reason() == ErrorReason.WRONG_CLUSTER);
    }

    CompletableFuture<Void> synced() {
        return synced;
    }

    /** Changes to the connecting state. A watch that is already connecting keeps the start time of its outage. */
    void onReconnecting(@Nullable RegistryException cause) {
        if (!(current() instanceof WatchState.Connecting) || cause != null) {
            transitionTo(new WatchState.Connecting(since(), cause));
        }
    }

    void transitionTo(WatchState next) {
        if (next instanceof WatchState.Following && synced.isCompletedExceptionally()) {
            synced = new CompletableFuture<>(); // the previous future failed with an access error
        }
        WatchState previous = current();
        set(next);
        if (next instanceof WatchState.Following) {
            synced.complete(null);
        } else if (next instanceof WatchState.Rejected rejected) {
            synced.completeExceptionally(rejected.cause());
        } else if (next instanceof WatchState.Closed) {
            synced.completeExceptionally(new IllegalStateException("watch: closed (expected: open)"));
        }
        findBlockingError(next).ifPresent(synced::completeExceptionally);
        if (!previous.equals(next)) {
            observer.stateChanged(previous, next);
        }
    }

    private Instant since() {
        return current() instanceof WatchState.Connecting connecting ? connecting.since() : wallClock.instant();
    }
}
