package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.WatchState;

/** Receives the events of a watch in order, on the scheduler's thread. Must not block. */
public interface WatchObserver {

    /** Called when a complete snapshot of the matching instances has arrived. */
    void synced(WatchUpdate.Synced step);

    void changed(WatchUpdate.Changed step);

    /** Returns true if the observer has no registry data yet, so that a snapshot of unknown age cannot replace newer data. */
    default boolean acceptsUnknownAge() {
        return false;
    }

    void stateChanged(WatchState previous, WatchState current);
}
