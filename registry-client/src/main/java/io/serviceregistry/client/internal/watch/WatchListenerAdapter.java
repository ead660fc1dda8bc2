package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;

/** Forwards the events of a watch to the application's listener, on the listener executor. */
public record WatchListenerAdapter(WatchListener listener, ListenerNotifier notifier) implements WatchObserver {

    @Override
    public void synced(WatchUpdate.Synced step) {
        notifier.dispatch(() -> listener.clusterSelected(step.clusterName()));
        notifier.dispatch(() -> listener.synced(step.previous(), step.current()));
    }

    @Override
    public void changed(WatchUpdate.Changed step) {
        notifier.dispatch(() -> listener.changed(step.changes(), step.current()));
    }

    @Override
    public void stateChanged(WatchState previous, WatchState current) {
        notifier.dispatch(() -> listener.stateChanged(previous, current));
    }
}
