package io.serviceregistry.cli.kubernetes.sync;

import java.io.IOException;

/** One direction of the bridge: derives the originals from the changes of the source system. Used by one thread. */
public interface CopyDirection {
    IncrementalCopier<?, ?, ?> copier();

    /** Passes the changes to the copier. Does not block. */
    void apply(KubeBridgeInbox.Batch batch);

    /** Writes the pending changes, if the target is known well enough after this batch. Throws if the target is unavailable. */
    void write(KubeBridgeInbox.Batch batch) throws IOException;
}
