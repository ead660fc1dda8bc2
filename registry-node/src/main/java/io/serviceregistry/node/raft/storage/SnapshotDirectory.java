package io.serviceregistry.node.raft.storage;

import io.serviceregistry.node.codec.file.SnapshotFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.SnapshotRetentionPolicy;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;

/**
 * The snapshot files of a node. The file name determines the newest one, and only its own footer determines whether it is intact (see
 * {@link SnapshotFile}).
 *
 * <p>Replaces Ratis' class, which relies on an MD5 file next to each snapshot. If that file is missing, Ratis uses an older snapshot or an
 * unverified one. If it is unreadable, Ratis uses no snapshot and starts empty. This class ignores MD5 files, and treats an unreadable
 * directory as an error.
 *
 * <p>Thread-safe, but only one thread at a time may add snapshots.
 */
public final class SnapshotDirectory implements StateMachineStorage {
    /** Number of snapshots to retain. The older ones replace a damaged one. A transfer keeps its file open, so it survives a deletion. */
    public static final int RETAINED = 3;

    private static final Pattern NAME = Pattern.compile("snapshot\\.(\\d+)_(\\d+)");

    private final Consumer<Path> onSend;
    private volatile @Nullable Path directory;
    private volatile @Nullable SnapshotInfo latest;

    /**
     * @param onSend called when Ratis reads a snapshot to send it to another node; must not block
     */
    public SnapshotDirectory(Consumer<Path> onSend) {
        this.onSend = onSend;
    }

    @Override
    public void init(RaftStorage storage) throws IOException {
        open(storage.getStorageDir().getStateMachineDir().toPath());
    }

    /** Opens the directory, and deletes unfinished snapshots. No snapshot may be in progress. */
    public void open(Path snapshots) throws IOException {
        directory = snapshots;
        Files.createDirectories(snapshots);
        SnapshotFile.deleteUnfinished(snapshots);
        reload();
    }

    /** Finds the newest snapshot again, after Ratis has replaced the directory. */
    public void reload() throws IOException {
        List<SnapshotPath> found = find(opened());
        latest = found.isEmpty() ? null : new NotifyingSnapshotInfo(found.get(0), onSend);
    }

    public Path file(TermIndex position) {
        return opened().resolve(name(position));
    }

    static String name(TermIndex position) {
        return "snapshot." + position.getTerm() + '_' + position.getIndex();
    }

    /** Registers a snapshot that has been written to its {@link #file}. Has no effect unless it is the newest. */
    public synchronized void onWritten(TermIndex position) {
        SnapshotInfo before = latest;
        if (before == null || before.getIndex() < position.getIndex()) {
            latest = new NotifyingSnapshotInfo(new SnapshotPath(file(position), position), onSend);
        }
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return latest;
    }

    /** Does nothing, because Ratis formats the storage itself. */
    @Override
    public void format() {}

    @Override
    public void cleanupOldSnapshots(SnapshotRetentionPolicy policy) throws IOException {
        retainNewest(policy.getNumSnapshotsRetained());
    }

    /**
     * Deletes the second newest snapshot instead of the oldest, if it has the given index and its neighbors are close together. However
     * frequent snapshots are, the retained ones thus spread over the preserved log, and a repair can go back that far.
     */
    public void deleteIfRedundant(long index, long preservedEntries) throws IOException {
        List<Path> found = files(opened());
        if (found.size() > RETAINED
                && index(found.get(1)) == index
                && index(found.get(0)) - index(found.get(2)) <= preservedEntries / (RETAINED - 1)) {
            Files.deleteIfExists(found.get(1));
        }
    }

    public void retainNewest(int count) throws IOException {
        List<SnapshotPath> found = find(opened());
        for (SnapshotPath old : found.subList(Math.min(count, found.size()), found.size())) {
            Files.deleteIfExists(old.file());
        }
        // Ratis writes an MD5 file next to each snapshot that it receives.
        try (DirectoryStream<Path> digests =
                Files.newDirectoryStream(opened(), "snapshot.*" + MD5FileUtil.MD5_SUFFIX + '*')) {
            for (Path digest : digests) {
                Files.deleteIfExists(digest);
            }
        }
    }

    /** Returns the log index in the file name of a complete or partial snapshot, or -1 for any other name. */
    public static long index(Path file) {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        try {
            return name.matches() ? LogSegmentFiles.parseNumber(file, name.group(2)) : -1;
        } catch (DamagedLogException e) {
            return -1;
        }
    }

    /** Returns the term and index in the name of one of {@link #files}. */
    static TermIndex position(Path file) throws DamagedLogException {
        Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
        if (!name.matches()) {
            throw new IllegalArgumentException(file + " is not a snapshot");
        }
        return TermIndex.valueOf(
                LogSegmentFiles.parseNumber(file, name.group(1)), LogSegmentFiles.parseNumber(file, name.group(2)));
    }

    /** Returns the snapshots in a directory, newest first. Read-only. */
    static List<Path> files(Path directory) throws IOException {
        return find(directory).stream().map(SnapshotPath::file).toList();
    }

    private static List<SnapshotPath> find(Path directory) throws IOException {
        List<SnapshotPath> found = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory)) {
            for (Path file : files) {
                if (NAME.matcher(String.valueOf(file.getFileName())).matches()) {
                    found.add(new SnapshotPath(file, position(file)));
                }
            }
        }
        found.sort(Comparator.<SnapshotPath>comparingLong(one -> one.position().getIndex())
                .thenComparingLong(one -> one.position().getTerm())
                .reversed());
        return found;
    }

    private Path opened() {
        Path opened = directory;
        if (opened == null) {
            throw new IllegalStateException("the snapshots are not open yet");
        }
        return opened;
    }

    private record SnapshotPath(Path file, TermIndex position) {}

    /**
     * Describes a snapshot to Ratis, and detects transfers, because Ratis requests the files only to send them. Has no MD5, so Ratis
     * computes one for the transfer. The receiver verifies the content by the footer.
     */
    private static final class NotifyingSnapshotInfo extends FileListSnapshotInfo {
        private final Path file;
        private final Consumer<Path> onSend;

        NotifyingSnapshotInfo(SnapshotPath snapshot, Consumer<Path> onSend) {
            super(List.of(new FileInfo(snapshot.file(), null)), snapshot.position());
            this.file = snapshot.file();
            this.onSend = onSend;
        }

        @Override
        public List<FileInfo> getFiles() {
            onSend.accept(file);
            return super.getFiles();
        }
    }
}
