package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.WatchListener;
import io.serviceregistry.client.WatchState;
import io.serviceregistry.client.internal.call.News;

/** Forwards the events of a watch to the application's listener, on the listener executor. */
public record WatchNews(WatchListener listener, News news) implements WatchObserver {

    @Override
    public void synced(WatchStep.Synced step) {
        news.tell(() -> listener.synced(step.previous(), step.current()));
    }

    @Override
    public void changed(WatchStep.Changed step) {
        news.tell(() -> listener.changed(step.changes(), step.current()));
    }

    @Override
    public void stateChanged(WatchState previous, WatchState current) {
        news.tell(() -> listener.stateChanged(previous, current));
    }
}
