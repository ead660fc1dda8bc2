package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.internal.concurrent.AwaitableState;
import java.time.Instant;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Publishes the state of a watch to its observer and to waiting threads. Only the scheduler's thread changes the state. */
final class WatchStateHolder extends AwaitableState<WatchState> {
    private final WatchObserver observer;
    private final InstantSource wallClock;
    private volatile CompletableFuture<Void> synced = new CompletableFuture<>();

    WatchStateHolder(WatchObserver observer, InstantSource wallClock) {
        super(new WatchState.Connecting(wallClock.instant(), null));
        this.observer = observer;
        this.wallClock = wallClock;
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
        next.refusal().ifPresent(synced::completeExceptionally);
        if (!previous.equals(next)) {
            observer.stateChanged(previous, next);
        }
    }

    private Instant since() {
        return current() instanceof WatchState.Connecting connecting ? connecting.since() : wallClock.instant();
    }
}
