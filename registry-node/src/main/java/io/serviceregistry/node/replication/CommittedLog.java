package io.serviceregistry.node.replication;

import io.serviceregistry.node.core.state.StateImage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Reads the entries that a voter has applied, in their stored form. Thread-safe; may block on disk I/O. */
public interface CommittedLog {
    /** @param data read-only; empty for an internal entry of Raft */
    record Entry(long term, long index, ByteBuffer data) {}

    /**
     * Returns consecutive entries, or none if the log no longer has the first.
     *
     * @param applied a state of this node, which includes the first entry and limits the last
     * @param maxBytes the size at which no further entry is added
     */
    List<Entry> read(long firstIndex, StateImage applied, int maxBytes) throws IOException;
}
