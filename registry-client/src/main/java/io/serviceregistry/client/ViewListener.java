package io.serviceregistry.client;

/** A listener for the changes of a {@link ServiceView}. Callbacks run one at a time and in order. Exceptions that they throw are logged. */
public interface ViewListener {

    /** Called when the view has a new snapshot. */
    default void changed(ViewChange change) {}

    /** Called when the connection state of the view has changed. */
    default void stateChanged(WatchState previous, WatchState current) {}
}
