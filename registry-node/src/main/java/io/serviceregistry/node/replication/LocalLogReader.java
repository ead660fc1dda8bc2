package io.serviceregistry.node.replication;

import io.serviceregistry.node.core.command.LogEntry;
import java.io.IOException;
import java.util.function.Consumer;

/** Reads the Raft log entries on this node's disk, whether committed or not. Thread-safe. */
public interface LocalLogReader {
    /** The term and index of the last log entry. Two logs that end at the same term and index are equal. */
    record End(long term, long index) {}

    /** Returns the highest index that was known from disk to be committed when the node started, or -1. Does not block. */
    long committedAtStart();

    /** Returns the term and index of the last log entry. May block. */
    End end();

    /** Reads the log entries after {@code index}, in order. Blocks on disk I/O. */
    void readAfter(long index, Consumer<LogEntry> reader) throws IOException;
}
