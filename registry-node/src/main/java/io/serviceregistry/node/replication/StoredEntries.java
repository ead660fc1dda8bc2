package io.serviceregistry.node.replication;

import io.serviceregistry.node.core.command.Entry;
import java.io.IOException;
import java.util.function.Consumer;

/** Port to the entries on this node's own disk, committed or not. Thread-safe. */
public interface StoredEntries {
    /** The position of an entry. Two logs that end at the same position are equal. */
    record End(long term, long index) {}

    /** Returns the highest index that the disk proved committed when the node started, or -1. Does not block. */
    long committedAtStart();

    /** Returns the position of the last entry. May block. */
    End end();

    /** Reads the entries after an index, in order. Blocks on the disk. */
    void readAfter(long index, Consumer<Entry> reader) throws IOException;
}
