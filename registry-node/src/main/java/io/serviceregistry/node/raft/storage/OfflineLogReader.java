package io.serviceregistry.node.raft.storage;

import io.serviceregistry.node.codec.file.LogExportWriter;
import io.serviceregistry.node.codec.file.SnapshotFile;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.raft.storage.LogSegmentFiles.Segment;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/** Exports the retained log of a stopped member, from the oldest snapshot that it continues. Read-only. Blocks on disk I/O. */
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
        Optional<Path> state = stateBefore(first, states);
        if (state.isEmpty() && first != 0) {
            throw new DamagedLogException(
                    current + " starts at index " + first + ", and no snapshot covers the earlier entries");
        }
        to.writeHeader(clusterId, nodeId, state.isPresent() ? Optional.of(read(state.get())) : Optional.empty());
        long after = state.map(SnapshotDirectory::index).orElse(-1L);
        for (Segment segment : segments) {
            LogSegmentFiles.read(segment, LogRecordFormat.LARGEST_ENTRY, entry -> {
                if (entry.getIndex() > after) {
                    write(entry, to);
                }
            });
        }
        return to.finish();
    }

    /** Returns the oldest snapshot that the log continues without a gap, or empty if there is none or the log starts at index 0. */
    private static Optional<Path> stateBefore(long first, List<Path> newestFirst) {
        List<Path> leading = new ArrayList<>(newestFirst);
        leading.removeIf(file -> first == 0 || SnapshotDirectory.index(file) < first - 1);
        return leading.isEmpty() ? Optional.empty() : Optional.of(leading.get(leading.size() - 1));
    }

    private StateImage read(Path file) throws IOException {
        return SnapshotFile.read(file, clusterId);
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
