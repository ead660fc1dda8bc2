package io.serviceregistry.bench.robustness.history;

import io.serviceregistry.proto.log.v1.ExportHeader;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import io.serviceregistry.proto.log.v1.ExportedItem;
import io.serviceregistry.proto.log.v1.SnapshotRecord;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The Raft log that a node exported to a file.
 *
 * @param state the records of the snapshot before the first entry; empty if the entries start at index 0
 * @param entries the log entries, without gaps
 */
public record ExportedLog(String node, List<SnapshotRecord> state, List<ExportedEntry> entries) {
    private static final int FORMAT = 1;

    public ExportedLog {
        state = List.copyOf(state);
        entries = List.copyOf(entries);
    }

    /** Returns the index of the last entry that the snapshot covers, or -1 if there is no snapshot. */
    public long stateIndex() {
        return state.isEmpty() ? -1 : state.get(0).getHeader().getLogIndex();
    }

    /**
     * Reads an exported Raft log from a file.
     *
     * @throws IOException if the file is unreadable, truncated, or not an exported log of a supported format
     */
    public static ExportedLog read(Path file) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
            ExportHeader header = ExportHeader.parseDelimitedFrom(in);
            if (header == null || header.getFormat() != FORMAT) {
                throw new IOException(file + " is not an exported log of format " + FORMAT);
            }
            List<SnapshotRecord> state = new ArrayList<>();
            while (header.getHasState()
                    && (state.isEmpty() || !state.get(state.size() - 1).hasEnd())) {
                SnapshotRecord record = SnapshotRecord.parseDelimitedFrom(in);
                if (record == null) {
                    throw new IOException(file + " is truncated");
                }
                state.add(record);
            }
            List<ExportedEntry> entries = new ArrayList<>();
            ExportedItem item = ExportedItem.parseDelimitedFrom(in);
            while (item != null && item.hasEntry()) {
                entries.add(item.getEntry());
                item = ExportedItem.parseDelimitedFrom(in);
            }
            if (item == null || item.getEnd().getEntries() != entries.size()) {
                throw new IOException(file + " is truncated");
            }
            return new ExportedLog(header.getNodeId(), state, entries);
        }
    }
}
