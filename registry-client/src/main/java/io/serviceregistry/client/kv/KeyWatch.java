package io.serviceregistry.client.kv;

import io.serviceregistry.client.RegistryException;
import java.util.List;
import java.util.SortedMap;

/** A local copy of the keys with a prefix, which stays up to date across node failures until it is closed. Thread-safe. */
public interface KeyWatch extends AutoCloseable {

    /** Receives the changes of one watch, in order, on a thread that belongs to the watch. */
    interface Listener {
        /**
         * Called first with all existing keys, even if there are none, and then after each change. A transaction is never split between
         * calls. If a key is written several times in quick succession, only its latest value may be reported.
         *
         * @param written the keys that were created or written
         * @param deleted the previously reported keys that were deleted
         */
        void changed(List<StoredKey> written, List<String> deleted);

        /** Called when no node could serve the watch, so that its state may be stale. Retries continue. */
        default void failed(RegistryException error) {}
    }

    /** Returns an immutable snapshot of the last known keys. Does not block. */
    SortedMap<String, StoredKey> entries();

    /** Stops the watch. Waits until the listener has returned, unless the listener calls it. */
    @Override
    void close();
}
