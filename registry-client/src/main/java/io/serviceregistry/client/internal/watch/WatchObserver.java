package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.WatchState;

/** Hears what a watch sees, in order, on the scheduler's thread. Must not block. */
public interface WatchObserver {

    /** All that matches was told anew. */
    void synced(WatchStep.Synced step);

    /** Something changed. */
    void changed(WatchStep.Changed step);

    /** Returns true if a state of unknown age cannot replace a newer one here, because nothing from the registry is known yet. */
    default boolean acceptsUnknownAge() {
        return false;
    }

    /** The state of the watch changed. */
    void stateChanged(WatchState previous, WatchState current);
}
