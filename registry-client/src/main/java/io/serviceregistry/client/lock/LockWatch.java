package io.serviceregistry.client.lock;

import io.serviceregistry.client.RegistryException;
import java.util.Optional;

/** Follows the holder of a lock, or the leader of an election, across node failures until it is closed. Thread-safe. */
public interface LockWatch extends AutoCloseable {

    /** Receives the changes of one lock, in order, on a thread that belongs to the watch. */
    interface Listener {
        /** Called with the initial holder, and whenever the holder or its value has changed. Empty means that the lock is free. */
        void changed(Optional<LockHolder> holder);

        /** Called when no node could serve the watch, so that its state may be stale. Retries continue. */
        default void failed(RegistryException error) {}
    }

    /** Returns the last known holder, or empty if the lock was free. Does not block. */
    Optional<LockHolder> holder();

    /** Stops the watch. Waits until the listener has returned, unless the listener calls it. */
    @Override
    void close();
}
