package io.serviceregistry.node.raft.storage;

import io.serviceregistry.node.codec.CorruptSnapshotException;
import io.serviceregistry.node.codec.file.LogExportWriter;
import io.serviceregistry.node.codec.file.SnapshotFile;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.raft.storage.LogSegmentFiles.Segment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** Exports the retained log of a stopped member, from the oldest intact snapshot that it continues. Read-only. Blocks on disk I/O. */
public final class OfflineLogReader {
    private final String clusterId;
    private final Path current;
    private final Path snapshots;

    /**
     * @param storageDir the directory of the Raft log and snapshots
     */
    public OfflineLogReader(Path storageDir, String clusterId) {
        Path group = RaftPaths.groupDirectory(storageDir, clusterId);
        this.clusterId = clusterId;
        this.current = group.resolve("current");
        this.snapshots = group.resolve("sm");
    }

    /**
     * Exports the base snapshot, if one is needed, and all entries after it.
     *
     * @return the number of exported entries
     * @throws DamagedLogException if the log is damaged or incomplete, or the snapshot that it continues is missing
     */
    public long export(String nodeId, LogExportWriter to) throws IOException {
        List<Path> states = Files.isDirectory(snapshots) ? SnapshotDirectory.files(snapshots) : List.of();
        long newest = states.isEmpty() ? -1 : SnapshotDirectory.index(states.get(0));
        List<Segment> segments = LogSegmentFiles.withoutPurged(LogSegmentFiles.list(current), newest);
        long first = segments.isEmpty() ? newest + 1 : segments.get(0).first();
        Optional<StateImage> state = first == 0 ? Optional.empty() : Optional.of(stateBefore(first, states));
        to.writeHeader(clusterId, nodeId, state);
        long after = state.map(StateImage::logIndex).orElse(-1L);
        for (Segment segment : segments) {
            LogSegmentFiles.read(segment, LogRecordFormat.LARGEST_ENTRY, entry -> {
                if (entry.getIndex() > after) {
                    write(entry, to);
                }
            });
        }
        return to.finish();
    }

    /** Returns the oldest intact snapshot that the log continues without a gap. A running node never reads the older ones. */
    private StateImage stateBefore(long first, List<Path> newestFirst) throws IOException {
        List<Path> usable = newestFirst.stream()
                .filter(file -> SnapshotDirectory.index(file) >= first - 1)
                .toList();
        if (usable.isEmpty()) {
            throw new DamagedLogException(
                    current + " starts at index " + first + ", and no snapshot covers the earlier entries");
        }
        for (int i = usable.size() - 1; ; i--) {
            try {
                return SnapshotFile.read(usable.get(i), clusterId);
            } catch (CorruptSnapshotException e) {
                if (i == 0) {
                    throw e;
                }
            }
        }
    }

    private static void write(LogEntryProto entry, LogExportWriter to) {
        try {
            if (entry.hasStateMachineLogEntry()) {
                var data = entry.getStateMachineLogEntry().getLogData();
                to.entry(entry.getIndex(), entry.getTerm(), data.asReadOnlyByteBuffer());
            } else {
                to.raftEntry(entry.getIndex(), entry.getTerm());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
