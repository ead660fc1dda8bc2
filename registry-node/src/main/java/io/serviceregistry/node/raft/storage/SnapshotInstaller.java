package io.serviceregistry.node.raft.storage;

import io.serviceregistry.internal.file.DurableFiles;
import io.serviceregistry.node.codec.file.SnapshotFile;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.FileUtils;
import org.apache.ratis.util.MD5FileUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the installation of a received snapshot crash-safe. Ratis performs these steps:
 *
 * <pre>
 * tmp/snapshot-REQUEST/        chunks are written without fsync, then an MD5 file
 * sm -> sm.tmpTIME             the old snapshots are moved aside
 * tmp/snapshot-REQUEST -> sm
 * sm.tmpTIME                   is deleted
 * </pre>
 *
 * <p>A crash after the second step leaves no snapshot, a crash at any step leaves files that are never deleted, and an unsynced snapshot
 * replaces a durable one. This class therefore fsyncs and verifies a received snapshot before the second step, and rolls back an
 * interrupted installation at startup. An aborted transfer is deleted with the next installation, or when the node takes a newer snapshot
 * itself.
 *
 * <p>Thread-safe.
 */
public final class SnapshotInstaller {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotInstaller.class);
    private static final String DIGESTS = "snapshot.*" + MD5FileUtil.MD5_SUFFIX;

    private final Path root;
    private final Path snapshots;
    private final Path received;

    /**
     * @param root the directory of the Raft group
     */
    public SnapshotInstaller(Path root, Path snapshots, Path received) {
        this.root = root;
        this.snapshots = snapshots;
        this.received = received;
    }

    /** Returns an instance for Ratis' standard layout of a Raft group's directory. */
    public static SnapshotInstaller in(Path group) {
        return new SnapshotInstaller(group, group.resolve("sm"), group.resolve("tmp"));
    }

    /** Rolls back or cleans up an installation that a crash interrupted. Must be called before the snapshots are listed. */
    void recover() throws IOException {
        for (Path former : matching(root, snapshots.getFileName() + ".tmp*")) {
            if (Files.notExists(snapshots)) {
                Files.move(former, snapshots, StandardCopyOption.ATOMIC_MOVE);
                DurableFiles.fsync(root);
            } else {
                FileUtils.deleteFully(former);
            }
        }
        discardReceived();
    }

    /**
     * Fsyncs and verifies the completely received snapshot, and deletes incomplete ones. Must not be called while a chunk is being written.
     *
     * @return the positions of the complete snapshots
     * @throws IOException if no snapshot is complete, or if it is damaged; it is then deleted, and the local snapshots are unchanged
     */
    public synchronized List<TermIndex> verify() throws IOException {
        List<TermIndex> complete = new ArrayList<>();
        for (Path arrived : matching(received, "snapshot-*")) {
            List<Path> digests = matching(arrived, DIGESTS);
            if (digests.isEmpty()) {
                FileUtils.deleteFully(arrived);
            }
            for (Path digest : digests) {
                complete.add(verify(arrived, digest));
            }
        }
        if (complete.isEmpty()) {
            throw new IOException("no snapshot has arrived in " + received);
        }
        return complete;
    }

    /** Deletes all received snapshots, complete or not. Must not be called while a chunk is being written. */
    public synchronized void discardReceived() throws IOException {
        for (Path arrived : matching(received, "snapshot-*")) {
            FileUtils.deleteFully(arrived);
        }
    }

    /**
     * Deletes incomplete transfers that are not newer than the local snapshot at {@code index}, because Ratis accepts no further chunks of
     * them. Keeps complete ones, whose installation may be in progress. A failed deletion is retried by the next call.
     */
    public synchronized void deleteObsolete(long index) {
        try {
            for (Path arrived : matching(received, "snapshot-*")) {
                boolean complete = !matching(arrived, DIGESTS).isEmpty();
                boolean newer = matching(arrived, "snapshot.*").stream()
                        .anyMatch(file -> SnapshotDirectory.index(file) > index);
                if (!complete && !newer) {
                    FileUtils.deleteFully(arrived);
                }
            }
        } catch (IOException e) {
            LOG.info("Failed to delete a partially received snapshot, will retry later: {}", e.toString());
        }
    }

    private static TermIndex verify(Path arrived, Path digest) throws IOException {
        String name = String.valueOf(digest.getFileName());
        Path file = arrived.resolve(name.substring(0, name.length() - MD5FileUtil.MD5_SUFFIX.length()));
        try {
            SnapshotFile.fsync(file);
            SnapshotFile.verify(file);
            return SnapshotDirectory.position(file);
        } catch (IOException | RuntimeException e) {
            FileUtils.deleteFully(arrived);
            throw new IOException("failed to verify a received snapshot: " + e.getMessage(), e);
        }
    }

    private static List<Path> matching(Path directory, String names) throws IOException {
        List<Path> matching = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory, names)) {
                entries.forEach(matching::add);
            }
        }
        matching.sort(null);
        return matching;
    }
}
