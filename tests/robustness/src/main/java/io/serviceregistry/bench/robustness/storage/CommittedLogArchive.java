package io.serviceregistry.bench.robustness.storage;

import io.serviceregistry.bench.robustness.storage.RatisSegmentFile.LogRecord;
import io.serviceregistry.proto.log.v1.ExportEnd;
import io.serviceregistry.proto.log.v1.ExportHeader;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import io.serviceregistry.proto.log.v1.ExportedItem;
import io.serviceregistry.testkit.Unchecked;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Copies committed entries out of the logs of running nodes, so that the checkers can replay a run from its first entry although
 * the nodes purge or lose their logs. The file has the format of an exported log, and is readable after {@link #close}.
 * Thread-safe.
 */
public final class CommittedLogArchive implements AutoCloseable {
    private final OutputStream out;
    private long nextIndex;
    private boolean closed;

    public CommittedLogArchive(Path file) {
        out = new BufferedOutputStream(Unchecked.get(() -> Files.newOutputStream(file)));
        var header = ExportHeader.newBuilder().setFormat(1).setNodeId("archive").build();
        Unchecked.run(() -> header.writeDelimitedTo(out));
    }

    /**
     * Appends the entries that continue the archive without a gap.
     *
     * @param appliedIndex an index that the node reported as applied before this call
     */
    public synchronized void copyFrom(Path dataDirectory, long appliedIndex) {
        if (closed || appliedIndex < nextIndex) {
            return;
        }
        for (ExportedEntry entry : read(dataDirectory, appliedIndex)) {
            Unchecked.run(
                    () -> ExportedItem.newBuilder().setEntry(entry).build().writeDelimitedTo(out));
            nextIndex++;
        }
    }

    private List<ExportedEntry> read(Path dataDirectory, long appliedIndex) {
        List<ExportedEntry> entries = new ArrayList<>();
        try {
            for (RatisSegmentFile segment : new NodeDataFiles(dataDirectory).segments()) {
                if (segment.last() < nextIndex) {
                    continue;
                }
                for (LogRecord record : segment.records()) {
                    if (record.index() == nextIndex + entries.size() && record.index() <= appliedIndex) {
                        entries.add(record.decode());
                    }
                }
            }
            return entries;
        } catch (IOException e) {
            return entries; // the file was renamed, purged or unmounted; a later call copies the rest
        }
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        try (out) {
            ExportedItem.newBuilder()
                    .setEnd(ExportEnd.newBuilder().setEntries(nextIndex))
                    .build()
                    .writeDelimitedTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
