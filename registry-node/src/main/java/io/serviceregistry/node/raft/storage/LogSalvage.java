package io.serviceregistry.node.raft.storage;

import io.serviceregistry.node.codec.CommittedEntryReader;
import io.serviceregistry.node.codec.CorruptLogException;
import io.serviceregistry.node.codec.CorruptSnapshotException;
import io.serviceregistry.node.codec.UnknownCommandException;
import io.serviceregistry.node.codec.file.SnapshotFile;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.raft.storage.LogSegmentFiles.Segment;
import io.serviceregistry.node.storage.file.StorageRepairRecorder;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Rebuilds the newest possible state from the files of a stopped member: the newest readable snapshot, and all entries that follow it
 * without a gap, committed or not. Entries after a gap are left out, because their lease ids and preconditions depend on the missing ones.
 *
 * <p>Read-only. Blocks on disk I/O.
 */
public final class LogSalvage {
    /**
     * The salvaged state.
     *
     * @param committedIndex the highest index that the files prove committed; above that of the image if entries are lost
     * @param warnings one line for each damaged or missing part
     */
    public record Result(StateImage image, long committedIndex, List<String> warnings) {}

    private static final Pattern REMOVED_SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)");

    private final List<String> warnings = new ArrayList<>();
    private final CommittedEntryReader decoder = new CommittedEntryReader();
    private RegistryState state = new RegistryState(StateImage.empty());
    private long term;
    private long index = -1;
    private long committedIndex = -1;
    private long lastSeenIndex = -1;

    private LogSalvage() {}

    /**
     * Salvages the state from the files of a member.
     *
     * @param storageDir the directory of the Raft log and snapshots
     * @throws DamagedLogException if the files yield no state at all
     * @throws UnknownCommandException if a newer version wrote the log
     */
    public static Result of(Path storageDir, String clusterId) throws IOException {
        Path group = RaftPaths.groupDirectory(storageDir, clusterId);
        if (!Files.isDirectory(group)) {
            throw new DamagedLogException("it has no log of cluster " + clusterId);
        }
        LogSalvage salvage = new LogSalvage();
        salvage.readMark(RaftPaths.lowWaterFile(storageDir));
        AcknowledgedIndexFile.read(AcknowledgedIndexFile.file(storageDir))
                .ifPresent(mark -> salvage.lastSeenIndex = mark.index());
        salvage.loadSnapshot(group, clusterId);
        for (Segment segment : LogSegmentFiles.list(group.resolve("current"))) {
            if (segment.open() || segment.last() > salvage.index) {
                salvage.lastSeenIndex = Math.max(salvage.lastSeenIndex, segment.last());
                salvage.replay(segment.file());
            }
        }
        if (Files.exists(StorageRecovery.siblingFile(storageDir, "fence"))) {
            salvage.replayRemoved(new StorageRepairRecorder(storageDir.resolveSibling("")));
        }
        return salvage.result();
    }

    private void readMark(Path file) throws IOException {
        DurableLogIndexFile.read(file)
                .ifPresentOrElse(
                        mark -> committedIndex = mark.index(),
                        () -> warnings.add(file.getFileName()
                                + " is missing or damaged, so a loss of entries at the end cannot be detected"));
    }

    private void loadSnapshot(Path group, String clusterId) throws IOException {
        List<Path> files = new ArrayList<>();
        // An interrupted install leaves the snapshots in sm.tmpTIME.
        try (DirectoryStream<Path> directories = Files.newDirectoryStream(group, "{sm,sm.tmp*}")) {
            for (Path directory : directories) {
                files.addAll(SnapshotDirectory.files(directory));
            }
        }
        files.sort(Comparator.comparingLong(SnapshotDirectory::index).reversed());
        for (Path file : files) {
            committedIndex = Math.max(committedIndex, SnapshotDirectory.index(file));
            try {
                state = SnapshotFile.readState(file, clusterId);
                term = state.image().scalars().term();
                index = SnapshotDirectory.index(file);
                state.skipTo(term, index);
                return;
            } catch (IOException | CorruptSnapshotException e) {
                warnings.add(file.getFileName() + " is unreadable and was skipped: " + e.getMessage());
            }
        }
    }

    /**
     * Replays the segments that an unfinished repair moved aside. A damaged survivor that was restarted has truncated its log, and waits
     * for a leader that cannot be elected.
     */
    private void replayRemoved(StorageRepairRecorder repairs) throws IOException {
        Path directory = repairs.findNewestDirectory().orElse(null);
        if (directory == null) {
            return;
        }
        warnings.add("a repair is unfinished; also reading the log files that it moved to " + directory);
        SortedMap<Long, Path> byFirstIndex = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                Matcher name = REMOVED_SEGMENT.matcher(String.valueOf(file.getFileName()));
                if (name.lookingAt()) {
                    byFirstIndex.put(LogSegmentFiles.parseNumber(file, name.group(1)), file);
                }
            }
        }
        byFirstIndex.values().forEach(this::replay);
    }

    private void replay(Path file) {
        try {
            SegmentSalvageReader entries = new SegmentSalvageReader(file, warnings::add);
            for (LogEntryProto logged = entries.next(); logged != null; logged = entries.next()) {
                lastSeenIndex = Math.max(lastSeenIndex, logged.getIndex());
                // An entry with a lower term is from a deposed leader, and superseded by an installed snapshot.
                if (logged.getIndex() == index + 1 && logged.getTerm() >= term) {
                    apply(logged);
                }
            }
        } catch (UnknownCommandException e) {
            throw e; // not damage: a newer version can read it
        } catch (IOException | CorruptLogException e) {
            warnings.add(file.getFileName() + " cannot be read to its end: " + e.getMessage());
        }
    }

    private void apply(LogEntryProto logged) {
        if (logged.hasStateMachineLogEntry()) {
            LogEntry entry =
                    decoder.read(logged.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer(), null);
            state.beginEntry(entry.header(logged.getTerm(), logged.getIndex()));
            entry.commands().forEach(state::apply);
        } else {
            state.skipTo(logged.getTerm(), logged.getIndex());
        }
        term = logged.getTerm();
        index = logged.getIndex();
    }

    private Result result() throws DamagedLogException {
        if (index < 0) {
            throw new DamagedLogException("it has neither a readable snapshot nor the start of the log"
                    + (warnings.isEmpty() ? "" : " (" + String.join("; ", warnings) + ')'));
        }
        if (lastSeenIndex > index) {
            warnings.add("entry " + (index + 1) + " is unreadable or missing, so entries " + (index + 1) + " to "
                    + lastSeenIndex + " are left out");
        }
        return new Result(state.image(), committedIndex, List.copyOf(warnings));
    }
}
